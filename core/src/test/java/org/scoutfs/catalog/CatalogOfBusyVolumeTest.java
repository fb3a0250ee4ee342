package org.scoutfs.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.check.UsedBlocks;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceView;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Between any two reads of a block, other mounts may commit something, and each block that no super block leads to any
 * more holds something else at once. What comes out is nevertheless what one commit has left.
 */
@Tag("slow")
class CatalogOfBusyVolumeTest {
    private static final int PORT = 26315;

    /** Of a directory, with names that need some dozen leaves. */
    private static final int ENTRIES = 5000;

    private static final SimpleCredentials ROOT = SimpleCredentials.root();

    /** More for a soak: {@code -Dscoutfs.rounds=200}. */
    private static final int READS = 8 * Integer.getInteger("scoutfs.rounds", 1);

    private final long seed = Seeds.next("CatalogOfBusyVolumeTest");
    private final Random random = new Random(seed);
    private final RandomChanges changes = new RandomChanges(random, 300);
    private final List<Mount> mounts = new ArrayList<>();
    private @Nullable UsedBlocks used;

    /** What there was when the super block was read last. */
    private Map<String, String> committed = Map.of();

    /** One of so many reads finds that something was committed since the last one. */
    private int readsPerCommit = 4;

    private long commits;
    private long committedAt = -1;
    private long repeats;

    /** Makes and commits something. */
    private interface Change {
        void make() throws FsException;
    }

    private Change change = () -> {
        Mount mount = mounts.get(random.nextInt(mounts.size()));
        changes.change(mount.vfs());
        mount.vfs().syncfs();
    };

    @Test
    void givesWhatOneCommitHasLeft() throws Exception {
        CatalogVolume volume = CatalogVolume.create(PORT, 2);
        try (Host host = Host.system();
                Mount leader = volume.mount(host);
                Mount second = volume.mount(host, "");
                Mount third = volume.mount(host, "")) {
            mounts.addAll(List.of(leader, second, third));
            for (Mount mount : mounts) {
                for (int i = 0; i < 1500; i++) {
                    changes.change(mount.vfs());
                }
                mount.vfs().syncfs();
            }
            int incomplete = 0;
            for (int round = 0; round < 3 || (incomplete == 0 && round < 30); round++) {
                incomplete += follow(host, volume, leader);
            }
            System.out.println(
                    commits + " commits, " + repeats + " reads in more than one, " + incomplete + " incomplete");
            assertThat(repeats).isPositive();
            assertThat(incomplete).isPositive();
        }
    }

    private synchronized void commit() throws FsException {
        change.make();
        commits++;
    }

    /**
     * Entries are made and removed while they are read: there is never time to read all of them below one super block.
     */
    @Test
    void givesLargeDirectoryThatChangesAllTheTime() throws Exception {
        CatalogVolume volume = CatalogVolume.create(PORT + 1, 2);
        try (Host host = Host.system();
                Mount leader = volume.mount(host)) {
            Vfs vfs = leader.vfs();
            long dir = vfs.mkdir(ROOT, Vfs.ROOT_INO, name("large"), 0755).ino();
            long file =
                    vfs.mknod(ROOT, dir, name("file"), Modes.S_IFREG | 0644, 0).ino();
            String padding = "x".repeat(240);
            int[] next = new int[1];
            Change entry = () -> vfs.link(ROOT, file, dir, name(padding + next[0]++));
            while (next[0] < ENTRIES) {
                entry.make();
            }
            vfs.syncfs();
            change = () -> {
                entry.make();
                try {
                    vfs.unlink(ROOT, dir, name(padding + random.nextInt(next[0])));
                } catch (FsException e) {
                    assertThat(e.errno()).isEqualTo(Errno.ENOENT);
                }
                vfs.syncfs();
            };
            CatalogView view = new CatalogView();
            CatalogSource.Visitor slow = record -> {
                view.record(record);
                if (random.nextInt(4) == 0) {
                    commit();
                }
            };
            readsPerCommit = 40;
            try (CommittedCatalog catalog =
                    new CommittedCatalog(host, new Busy(host, volume.meta()), 8 << 20, 100, 100, 100)) {
                long seq = 0;
                for (int read = 0; read < 5; read++) {
                    CommittedCatalog.Progress progress = catalog.read(seq, slow);
                    assertThat(progress.complete())
                            .as("seed %d, read %d", seed, read)
                            .isTrue();
                    assertThat(view.tree()).as("seed %d, read %d", seed, read).isEqualTo(committed);
                    seq = progress.seq();
                }
                assertThat(catalog.repeats()).isPositive();
            }
        }
    }

    /** Each block of a directory is found used again, and nobody has changed the directory: no part comes twice. */
    @Test
    void goesOnInTheMiddleOfDirectory() throws Exception {
        CatalogVolume volume = CatalogVolume.create(PORT + 1, 2);
        try (Host host = Host.system();
                Mount leader = volume.mount(host)) {
            Vfs vfs = leader.vfs();
            long dir = vfs.mkdir(ROOT, Vfs.ROOT_INO, name("large"), 0755).ino();
            long file = vfs.mknod(ROOT, Vfs.ROOT_INO, name("file"), Modes.S_IFREG | 0644, 0)
                    .ino();
            for (int i = 0; i < ENTRIES; i++) {
                vfs.link(ROOT, file, dir, name("x".repeat(100) + i));
            }
            vfs.syncfs();
            CatalogView view = new CatalogView();
            int[] parts = new int[1];
            CatalogSource.Visitor counting = record -> {
                view.record(record);
                if (record.ino() == dir && record.kind() == CatalogRecord.Kind.ENTRIES) {
                    parts[0]++;
                }
            };
            try (CommittedCatalog catalog = new CommittedCatalog(host, new Late(volume.meta()))) {
                assertThat(catalog.read(0, counting).complete()).isTrue();
                assertThat(view.tree()).isEqualTo(CatalogVolume.tree(host, volume.meta()));
                assertThat(catalog.repeats()).isGreaterThan(10);
                assertThat(parts[0]).isEqualTo(1 + ENTRIES / CatalogEntries.POSITIONS);
            }
        }
    }

    private static byte[] name(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Reads everything, and then changes again and again. Returns how many reads were incomplete. */
    private int follow(Host host, CatalogVolume volume, Mount leader) throws Exception {
        CatalogView view = new CatalogView();
        int incomplete = 0;
        // Few blocks are cached, and few attempts are made, so that much is read again.
        try (CommittedCatalog catalog = new CommittedCatalog(
                host,
                new Busy(host, volume.meta()),
                4 * VolumeLayout.LARGE_BLOCK_SIZE,
                1 + random.nextInt(50),
                1 + random.nextInt(3),
                1 + random.nextInt(5))) {
            long seq = 0;
            for (int read = 0; read < READS; read++) {
                if (random.nextInt(8) == 0) {
                    leader.triggers().arm("log_merge_force_finalize_ours");
                }
                for (int i = random.nextInt(10); i > 0; i--) {
                    commit();
                }
                CommittedCatalog.Progress progress = catalog.read(seq, view);
                assertThat(progress.seq()).isGreaterThanOrEqualTo(seq);
                seq = progress.seq();
                if (progress.complete()) {
                    assertThat(view.tree()).as("seed %d, read %d", seed, read).isEqualTo(committed);
                } else {
                    incomplete++;
                }
            }
            repeats += catalog.repeats();
        }
        return incomplete;
    }

    /** A device that has something else in each large block until that was read twice. */
    private static final class Late extends ReadView {
        private final Map<Long, Integer> reads = new ConcurrentHashMap<>();

        Late(BlockDevice below) {
            super(below);
        }

        @Override
        public void read(long offset, MemorySegment dst) throws IOException {
            below.read(offset, dst);
            if (dst.byteSize() == VolumeLayout.LARGE_BLOCK_SIZE && reads.merge(offset, 1, Integer::sum) <= 2) {
                dst.fill((byte) 0x5a);
            }
        }
    }

    /** A device on which mounts use each free block again as soon as they may. */
    private final class Busy extends ReadView {
        private final Host host;

        Busy(Host host, BlockDevice below) {
            super(below);
            this.host = host;
        }

        @Override
        public void read(long offset, MemorySegment dst) throws IOException {
            synchronized (CatalogOfBusyVolumeTest.this) {
                below.read(offset, dst);
                try {
                    if (offset == VolumeLayout.SUPER_OFFSET) {
                        if (committedAt != commits) {
                            committed = CatalogVolume.tree(host, below);
                            committedAt = commits;
                        }
                    } else {
                        use(offset >>> VolumeLayout.LARGE_BLOCK_SHIFT, dst);
                    }
                } catch (IOException e) {
                    throw e;
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            }
        }

        private void use(long blkno, MemorySegment dst) throws Exception {
            if (random.nextInt(readsPerCommit) == 0) {
                commit();
            }
            UsedBlocks known = used;
            if (known == null || !known.isPresent(below, host)) {
                known = UsedBlocks.of(below, host);
                used = known;
            }
            if (!known.contains(blkno)) {
                dst.fill((byte) 0x5a);
            }
        }
    }

    /** A device that is only read. */
    private abstract static class ReadView extends DeviceView {
        ReadView(BlockDevice below) {
            super(below);
        }

        @Override
        public void readScatter(long offset, MemorySegment... dsts) throws IOException {
            below.readScatter(offset, dsts);
        }

        @Override
        public boolean readOnly() {
            return true;
        }

        @Override
        public void write(long offset, MemorySegment src) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void writeGather(long offset, MemorySegment... srcs) {
            throw new UnsupportedOperationException();
        }
    }
}
