package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.host.Pace;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.vfs.Vfs;

/**
 * A volume is scrubbed again and again while several mounts change it, and merge and compact what they have written.
 * Each block that no super block leads to any more holds something else at once. Nothing of that looks like damage, and
 * real damage is found nevertheless.
 */
@Tag("slow")
class ScrubOfBusyVolumeTest {
    private static final int PORT = 26172;
    private static final int NAMES = 40;

    /** One of so many reads finds that something was committed since the last one. */
    private static final int READS_A_COMMIT = 12;

    /**
     * How often something must have been read again before the test is content. More for a soak:
     * {@code -Dscoutfs.rounds=200}.
     */
    private static final int REPEATS = 12 * Integer.getInteger("scoutfs.rounds", 1);

    private final long seed = Seeds.next("ScrubOfBusyVolumeTest");
    private final Random random = new Random(seed);

    /** A mount with a directory that only it changes. */
    private record User(Mount mount, long dir) {}

    private final List<User> users = new ArrayList<>();
    private @Nullable UsedBlocks used;

    @Test
    void takesNoChangeForDamage() throws Exception {
        SmallVolume volume = SmallVolume.create(64L << 30, 64L << 30, 0x5c, PORT);
        try (Host host = Host.system();
                Mount leader = mount(host, volume, "quorum_slot_nr=0");
                Mount second = mount(host, volume, "");
                Mount third = mount(host, volume, "")) {
            for (Mount mount : List.of(leader, second, third)) {
                users.add(new User(mount, SmallVolume.mkdir(mount.vfs(), "dir" + users.size())));
            }
            long repeats = 0;
            for (int scrubs = 0; repeats < REPEATS; scrubs++) {
                if (scrubs % 4 == 3) {
                    leader.triggers().arm("log_merge_force_finalize_ours");
                }
                repeats += scrub(host, volume, 0);
            }
            // Nothing in these blocks changes as long as nobody mounts or unmounts.
            UsedBlocks used = UsedBlocks.of(volume.meta(), host);
            long damaged = used.all().stream()
                    .filter(blkno -> used.owner(blkno).equals("mounted_clients"))
                    .findFirst()
                    .orElseThrow();
            scrub(host, volume, damaged);
        }
        try (Host host = Host.system()) {
            assertThat(volume.check(host).problems()).isEmpty();
        }
    }

    private static Mount mount(Host host, SmallVolume volume, String options) throws FsException {
        return Mount.open(
                host,
                volume.meta().open(Access.READ_WRITE),
                volume.data().open(Access.READ_WRITE),
                MountOptions.parse(options));
    }

    /**
     * Returns how often something had to be read again.
     *
     * @param damaged a block that the scrub must find; 0 for none
     */
    private long scrub(Host host, SmallVolume volume, long damaged) throws Exception {
        Set<String> problems = new HashSet<>();
        try (VolumeScrub scrub = new VolumeScrub(
                host,
                new Reused(host, volume.meta(), damaged),
                volume.data(),
                new Pace(host.clock(), 1L << 30),
                1 + random.nextInt(3))) {
            for (ScrubPlace at = ScrubPlace.START; !at.isDone(); ) {
                VolumeScrub.Piece piece = scrub.read(at);
                problems.addAll(piece.problems());
                assertThat(piece.settled()).as("%s", at).isTrue();
                at = piece.next();
            }
            assertThat(problems)
                    .isEqualTo(
                            damaged == 0
                                    ? Set.of()
                                    : Set.of(("mounted_clients: btree block %1$d: metadata block %1$d: checksum does"
                                                    + " not match")
                                            .formatted(damaged)));
            return scrub.repeats();
        }
    }

    /** Makes, writes, renames or removes a file, and commits. */
    private void change() throws FsException {
        User user = users.get(random.nextInt(users.size()));
        Vfs vfs = user.mount.vfs();
        byte[] name = name();
        try {
            switch (random.nextInt(8)) {
                case 0 -> vfs.unlink(SmallVolume.ROOT, user.dir, name);
                case 1 -> vfs.rename(SmallVolume.ROOT, user.dir, name, user.dir, name(), 0);
                default -> write(vfs, user.dir, name);
            }
        } catch (FsException e) {
            assertThat(e.errno()).as("%s", e).isIn(Errno.ENOENT, Errno.EEXIST);
        }
        vfs.syncfs();
    }

    private byte[] name() {
        return SmallVolume.name("f" + random.nextInt(NAMES));
    }

    private void write(Vfs vfs, long dir, byte[] name) throws FsException {
        Vfs.Created created = vfs.create(SmallVolume.ROOT, dir, name, 0644, 2);
        try {
            vfs.write(created.file(), 0, MemorySegment.ofArray(new byte[1 + random.nextInt(20_000)]), false);
            vfs.setxattr(
                    SmallVolume.ROOT,
                    created.attributes().ino(),
                    SmallVolume.name("scoutfs.srch.a" + random.nextInt(5)),
                    new byte[random.nextInt(2000)],
                    0,
                    false);
        } finally {
            vfs.release(created.file());
            vfs.forget(created.attributes().ino(), 1);
        }
    }

    /** A device on which mounts use each free block again as soon as they may. */
    private final class Reused implements BlockDevice {
        private final Host host;
        private final BlockDevice below;
        private final long damaged;

        Reused(Host host, BlockDevice below, long damaged) {
            this.host = host;
            this.below = below;
            this.damaged = damaged;
        }

        @Override
        public void read(long offset, MemorySegment dst) throws IOException {
            below.read(offset, dst);
            if (dst.byteSize() != VolumeLayout.LARGE_BLOCK_SIZE) {
                return;
            }
            long blkno = offset >>> VolumeLayout.LARGE_BLOCK_SHIFT;
            try {
                synchronized (ScrubOfBusyVolumeTest.this) {
                    if (random.nextInt(READS_A_COMMIT) == 0) {
                        change();
                    }
                    UsedBlocks known = used;
                    if (known == null || !known.isPresent(below, host)) {
                        known = UsedBlocks.of(below, host);
                        used = known;
                    }
                    if (blkno == damaged || !known.contains(blkno)) {
                        dst.fill((byte) 0x5a);
                    }
                }
            } catch (FsException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void readScatter(long offset, MemorySegment... dsts) throws IOException {
            below.readScatter(offset, dsts);
        }

        @Override
        public String name() {
            return below.name();
        }

        @Override
        public long sizeBytes() {
            return below.sizeBytes();
        }

        @Override
        public boolean readOnly() {
            return true;
        }

        @Override
        public boolean isBlockSpecial() {
            return false;
        }

        @Override
        public void write(long offset, MemorySegment src) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void writeGather(long offset, MemorySegment... srcs) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
