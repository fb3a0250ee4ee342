package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.BtreeRoot;
import org.scoutfs.format.Le;
import org.scoutfs.format.Magic;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/**
 * Blocks of every kind with fields that nobody writes and checksums that are right, as from a device of somebody else:
 * a check and a mount come to an end, and what they cannot use is an error of theirs, never one of the JVM.
 */
@Tag("slow")
class MutatedVolumeTest {
    private static final int PORT = 26140;
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** What needs a server waits for ever if none can read the volume; then its mount is withdrawn. */
    private static final long TIMEOUT_MS = 2000;

    private static final int CHECKS = 60;
    private static final int MOUNTS = 12;
    private static final long DEVICE_BYTES = 4L << 30;

    private static final long[] VALUES = {
        0, 1, 2, 8, 255, 0xffff, 1L << 16, 1L << 31, 1L << 32, (1L << 48) - 1, Long.MAX_VALUE, Long.MIN_VALUE, -1
    };

    private static Host host;
    private static SmallVolume sound;
    private static final List<Place> PLACES = new ArrayList<>();

    /** A block in use. */
    private record Place(long offset, int sizeBytes, int magic) {}

    @BeforeAll
    static void fill() throws Exception {
        host = Host.system();
        sound = SmallVolume.create(DEVICE_BYTES, DEVICE_BYTES, 0x4d55, PORT);
        for (int round = 0; round < 2; round++) {
            try (Mount mount = sound.mount(host)) {
                Vfs vfs = mount.vfs();
                long dir = SmallVolume.mkdir(vfs, "dir" + round);
                for (int i = 0; i < 300; i++) {
                    long ino = SmallVolume.write(vfs, dir, "file" + i, new byte[i * 40]);
                    byte[] tag = SmallVolume.name("scoutfs.srch.s" + i % 3);
                    vfs.setxattr(SmallVolume.ROOT, ino, tag, SmallVolume.name("v"), 0, false);
                }
            }
        }
        find(VolumeLayout.SUPER_OFFSET, VolumeLayout.SMALL_BLOCK_SIZE);
        find(VolumeLayout.smallOffset(VolumeLayout.quorumBlkno(0)), VolumeLayout.SMALL_BLOCK_SIZE);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment head = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            for (long offset = VolumeLayout.largeOffset(VolumeLayout.FIRST_META_BLKNO);
                    offset < DEVICE_BYTES;
                    offset += VolumeLayout.LARGE_BLOCK_SIZE) {
                sound.meta().read(offset, head);
                if (BlockHeader.magic(head, 0) != 0) {
                    find(offset, VolumeLayout.LARGE_BLOCK_SIZE);
                }
            }
        }
        assertThat(PLACES.stream().map(Place::magic).distinct())
                .contains(Magic.SUPER, Magic.QUORUM, Magic.BTREE, Magic.ALLOC_LIST, Magic.BLOOM, Magic.SRCH_BLOCK);
    }

    private static void find(long offset, int sizeBytes) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = read(arena, sound, offset, sizeBytes);
            if (BlockHeader.crcMatches(block, 0, sizeBytes)) {
                PLACES.add(new Place(offset, sizeBytes, BlockHeader.magic(block, 0)));
            }
        }
    }

    private static MemorySegment read(Arena arena, SmallVolume volume, long offset, int sizeBytes) throws IOException {
        MemorySegment block = arena.allocate(sizeBytes, VolumeLayout.SMALL_BLOCK_SIZE);
        volume.meta().read(offset, block);
        return block;
    }

    @AfterAll
    static void close() {
        host.close();
    }

    /** Each kind as often as any other, however many blocks it has. */
    private static Place place(SplittableRandom random) {
        int[] magics = PLACES.stream().mapToInt(Place::magic).distinct().toArray();
        int magic = magics[random.nextInt(magics.length)];
        List<Place> places =
                PLACES.stream().filter(place -> place.magic == magic).toList();
        return places.get(random.nextInt(places.size()));
    }

    /** @return what was done, for a message */
    private static String mutate(SplittableRandom random, SmallVolume volume) throws IOException {
        Place place = place(random);
        StringBuilder text = new StringBuilder(Magic.name(place.magic) + " block at " + place.offset + ":");
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = read(arena, volume, place.offset, place.sizeBytes);
            int changes = 1 + random.nextInt(3);
            for (int i = 0; i < changes; i++) {
                int at = used(random, block);
                long value = random.nextInt(3) == 0 ? random.nextLong() : VALUES[random.nextInt(VALUES.length)];
                int bytes = 1 << random.nextInt(4);
                switch (bytes) {
                    case 1 -> Le.put8(block, at, (int) value);
                    case 2 -> Le.put16(block, at & ~1, (int) value);
                    case 4 -> Le.put32(block, at & ~3, (int) value);
                    default -> Le.put64(block, at & ~7, value);
                }
                text.append(String.format(Locale.ROOT, " %d bytes at %d = %x", bytes, at & -bytes, value));
            }
            BlockHeader.seal(block, 0, place.sizeBytes);
            volume.meta().write(place.offset, block);
        }
        return text.toString();
    }

    /** An offset behind the checksum, most often one where something is. */
    private static int used(SplittableRandom random, MemorySegment block) {
        int at = 0;
        for (int i = 0; i < 100; i++) {
            int end = random.nextBoolean() ? 400 : (int) block.byteSize();
            at = random.nextInt(Integer.BYTES + 4, end);
            if (Le.u8(block, at) != 0) {
                break;
            }
        }
        return at;
    }

    @Test
    void aCheckComesToAnEnd() throws Exception {
        long seed = Seeds.next("MutatedVolumeTest.aCheckComesToAnEnd");
        SplittableRandom random = new SplittableRandom(seed);
        int found = 0;
        for (int round = 0; round < CHECKS; round++) {
            SmallVolume volume = sound.copy();
            String change = mutate(random, volume);
            try {
                CheckReport report = assertTimeoutPreemptively(LIMIT, () -> volume.check(host));
                found += report.isClean() ? 0 : 1;
            } catch (Throwable e) {
                throw new AssertionError("round " + round + ", " + change, e);
            }
        }
        assertThat(found).isGreaterThan(CHECKS / 4);
    }

    /** It starts each time, and stops at the first thing it does. */
    @Test
    void nobodyWaitsForAServerThatCannotReadItsTrees() throws Exception {
        SmallVolume volume = sound.copy();
        SuperBlock superBlock = volume.superBlock();
        BlockReference root = superBlock.fsRoot().ref();
        superBlock.setLogMerge(new BtreeRoot(new BlockReference(root.blkno(), root.seq() + 1), 1));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            superBlock.write(block, 0);
            BlockHeader.seal(block, 0, VolumeLayout.SMALL_BLOCK_SIZE);
            volume.meta().write(VolumeLayout.SUPER_OFFSET, block);
        }
        assertTimeoutPreemptively(
                LIMIT,
                () -> assertThatThrownBy(() -> volume.mount(host))
                        .isInstanceOf(FsException.class)
                        .hasMessageContaining("metadata block " + root.blkno()));
    }

    @Test
    void aMountIsUsableOrRefused() throws Exception {
        long seed = Seeds.next("MutatedVolumeTest.aMountIsUsableOrRefused");
        SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < MOUNTS; round++) {
            SmallVolume volume = sound.copy();
            String change = mutate(random, volume);
            try {
                assertTimeoutPreemptively(LIMIT, () -> use(volume));
            } catch (Throwable e) {
                throw new AssertionError("round " + round + ", " + change, e);
            }
        }
    }

    private static void use(SmallVolume volume) throws FsException {
        Mount mount = mounted(volume);
        if (mount == null) {
            return;
        }
        Thread withdrawal = Thread.ofVirtual().start(() -> {
            try {
                Thread.sleep(TIMEOUT_MS);
                mount.forceUnmount();
            } catch (InterruptedException e) {
                // everything was done before
            }
        });
        try {
            tolerate(() -> mount.vfs()
                    .archiveQueries()
                    .searchXattrs(SmallVolume.ROOT, SmallVolume.name("scoutfs.srch.s1"), 0, -1, 1000));
            for (String dir : new String[] {"dir0", "dir1"}) {
                tolerate(() -> {
                    long ino = mount.vfs()
                            .lookup(SmallVolume.ROOT, Vfs.ROOT_INO, SmallVolume.name(dir))
                            .ino();
                    OpenFile file = mount.vfs().open(SmallVolume.ROOT, ino, 0);
                    tolerate(() -> mount.vfs().readdir(file, 0, true, (name, entry, mode, next, attributes) -> true));
                    mount.vfs().release(file);
                    for (int i = 0; i < 300; i += 20) {
                        String name = "file" + i;
                        tolerate(() -> SmallVolume.read(mount.vfs(), ino, name));
                    }
                    tolerate(() -> SmallVolume.write(mount.vfs(), ino, "new", new byte[5000]));
                });
            }
        } finally {
            withdrawal.interrupt();
            mount.forceUnmount();
            mount.close();
        }
    }

    /**
     * Null if it is refused, or waits for members of the quorum that a wrong super block names: as the command does,
     * that ends by an interrupt.
     */
    private static @Nullable Mount mounted(SmallVolume volume) {
        Thread mounting = Thread.currentThread();
        Thread impatience = Thread.ofVirtual().start(() -> {
            try {
                Thread.sleep(TIMEOUT_MS);
                mounting.interrupt();
            } catch (InterruptedException e) {
                // it was quicker
            }
        });
        try {
            return volume.mount(host);
        } catch (FsException e) {
            assertThat(e.getMessage()).isNotBlank().doesNotContain("Exception");
            return null;
        } finally {
            impatience.interrupt();
            Uninterruptibly.await(impatience::join);
            // which may have come too late
            boolean _ = Thread.interrupted();
        }
    }

    @FunctionalInterface
    private interface Step {
        void run() throws FsException;
    }

    private static void tolerate(Step step) {
        try {
            step.run();
        } catch (FsException e) {
            assertThat(e.errno()).isNotNull();
        }
    }
}
