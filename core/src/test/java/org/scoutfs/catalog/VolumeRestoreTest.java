package org.scoutfs.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.format.Timespec;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.Modes;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.SimpleCredentials;

@Tag("slow")
class VolumeRestoreTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final long META_BYTES = 64L << 30;
    private static final long NEXT_INO = 50_000;
    private static final VolumeRestore.Contents ALL = (ino, inode) -> new VolumeRestore.Contents.Version(
            inode.item().size(), inode.item().dataVersion(), inode.item().mtime());
    private static final VolumeRestore.Progress QUIET = (inodes, all) -> {};

    private final long seed = Seeds.next("VolumeRestoreTest");
    private final Random random = new Random(seed);

    /** A volume with one mount. */
    private final class Volume implements AutoCloseable {
        final Cluster cluster;
        final Cluster.Node node;

        Volume(long formatVersion) throws Exception {
            cluster = new Cluster(seed, 1, formatVersion, META_BYTES);
            node = cluster.member(0);
            cluster.run(node::mount);
        }

        <T> T call(Callable<T> body) throws Exception {
            return cluster.simulation.call(TimeUnit.HOURS.toNanos(1), body);
        }

        FileSystem files() {
            return node.get().vfs().fileSystem();
        }

        MountedCatalog catalog() throws Exception {
            return call(() -> MountedCatalog.of(files(), NEXT_INO));
        }

        void checkAtRest() throws Exception {
            cluster.run(node::unmount);
            assertThat(cluster.check().problems()).isEmpty();
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    private MountedCatalog randomCatalog(long formatVersion, int changes) throws Exception {
        try (Volume old = new Volume(formatVersion)) {
            old.call(() -> {
                new RandomFiles(old.node.vfs(), random, formatVersion).make(changes);
                return true;
            });
            MountedCatalog catalog = old.catalog();
            old.checkAtRest();
            return catalog;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void everythingComesBack(int formatVersion) throws Exception {
        MountedCatalog catalog = randomCatalog(formatVersion, 1500);
        try (Volume volume = new Volume(formatVersion)) {
            VolumeRestore.Result result =
                    volume.call(() -> new VolumeRestore(volume.files(), catalog, ALL, QUIET).run());
            assertThat(result.inodes()).isEqualTo(catalog.inodes.size());
            assertThat(result.leftOut()).isZero();
            assertThat(result.emptied()).isZero();
            assertSame(catalog, volume.catalog());
            volume.checkAtRest();
            volume.cluster.run(volume.node::mount);
            assertSame(catalog, volume.catalog());
            byte[] name = "new".getBytes(StandardCharsets.UTF_8);
            long ino = volume.call(
                    () -> volume.node.vfs().mkdir(ROOT, 1, name, 0700).ino());
            assertThat(ino).isGreaterThanOrEqualTo(NEXT_INO);
            volume.checkAtRest();
        }
    }

    private static void assertSame(MountedCatalog expected, MountedCatalog found) {
        assertThat(found.lines()).isEqualTo(expected.lines());
        assertThat(found.rules).isEqualTo(expected.rules);
    }

    /** Entries of all directories are sorted in many runs, and those of most directories by name, too. */
    @Test
    void littleMemoryIsEnough() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 600);
        try (Volume volume = new Volume(2)) {
            volume.call(() -> new VolumeRestore(volume.files(), catalog, ALL, QUIET, 10_000, 100).run());
            assertSame(catalog, volume.catalog());
            volume.checkAtRest();
        }
    }

    @Test
    @Tag("slow")
    void fewItemsWaitInMemoryForTheirCommit() throws Exception {
        MountedCatalog catalog;
        try (Volume old = new Volume(2)) {
            old.cluster.run(() -> {
                for (int i = 0; i < 400; i++) {
                    byte[] name = ("user." + i).getBytes(StandardCharsets.UTF_8);
                    long ino = old.node
                            .vfs()
                            .mknod(ROOT, VolumeLayout.ROOT_INO, name, Modes.S_IFREG | 0600, 0)
                            .ino();
                    old.node.vfs().setxattr(ROOT, ino, name, new byte[60_000], 0, false);
                }
            });
            catalog = old.catalog();
        }
        try (Volume volume = new Volume(2)) {
            LongSummaryStatistics dirty = new LongSummaryStatistics();
            CatalogSource watched = visitor -> catalog.forEach(record -> {
                visitor.record(record);
                dirty.accept(Objects.requireNonNull(
                        volume.node.get().counters().gauges().get("item_cache_dirty_bytes")));
            });

            volume.call(() -> new VolumeRestore(volume.files(), watched, ALL, QUIET).run());

            assertThat(dirty.getMax()).isBetween(1L << 20, 11L << 20);
            assertSame(catalog, volume.catalog());
        }
    }

    /** The store has an older version of one file, and nothing of another. */
    @Test
    void filesGetWhatTheStoreHas() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 300);
        List<Long> files = catalog.inodes.entrySet().stream()
                .filter(inode -> Modes.isRegular(inode.getValue().item().mode())
                        && inode.getValue().item().size() > 0)
                .map(Map.Entry::getKey)
                .toList();
        long older = files.getFirst();
        long lost = files.getLast();
        // its time was set after the store had got it
        long touched = files.get(1);
        Timespec then = new Timespec(77, 7);
        VolumeRestore.Contents contents = (ino, inode) -> ino == older
                ? new VolumeRestore.Contents.Version(10_000, 1, then)
                : ino == touched
                        ? new VolumeRestore.Contents.Version(
                                inode.item().size(), inode.item().dataVersion(), then)
                        : ino == lost ? null : ALL.of(ino, inode);
        try (Volume volume = new Volume(2)) {
            VolumeRestore.Result result =
                    volume.call(() -> new VolumeRestore(volume.files(), catalog, contents, QUIET).run());
            assertThat(result.emptied()).isOne();
            MountedCatalog found = volume.catalog();
            InodeItem item = found.inodes.get(older).item();
            assertThat(item.size()).isEqualTo(10_000);
            assertThat(item.dataVersion()).isOne();
            assertThat(item.mtime()).isEqualTo(then);
            assertThat(item.offlineBlocks()).isEqualTo(3);
            InodeItem empty = found.inodes.get(lost).item();
            assertThat(empty.size()).isZero();
            assertThat(empty.offlineBlocks()).isZero();
            assertThat(empty.dataVersion())
                    .isGreaterThan(catalog.inodes.get(lost).item().dataVersion());
            for (long ino : catalog.inodes.keySet()) {
                if (ino != older && ino != lost) {
                    assertThat(found.lines(ino)).isEqualTo(catalog.lines(ino));
                }
            }
            volume.checkAtRest();
        }
    }

    /** It would lead an agent to an older copy than the one whose version the file has now. */
    @Test
    void theVersionOfOfflineBlocksIsLeftOut() throws Exception {
        byte[] name = OfflineVersion.NAME.getBytes(StandardCharsets.UTF_8);
        MountedCatalog catalog = randomCatalog(2, 20);
        CatalogInode plain = catalog.inodes.get(1L);
        List<CatalogInode.Xattr> xattrs = new ArrayList<>(plain.xattrs());
        xattrs.add(new CatalogInode.Xattr(name, new byte[] {'1'}));
        catalog.inodes.put(1L, new CatalogInode(plain.item(), xattrs, null, null));
        try (Volume volume = new Volume(2)) {
            volume.call(() -> new VolumeRestore(volume.files(), catalog, ALL, QUIET).run());
            assertThat(volume.catalog().inodes.get(1L).xattrs()).hasSameSizeAs(plain.xattrs());
            volume.checkAtRest();
        }
    }

    /** A catalog should have neither entries without an inode nor the other way round; all the rest is still wanted. */
    @Test
    void whatDoesNotFitIsLeftOut() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 300);
        List<Long> single = catalog.inodes.entrySet().stream()
                .filter(inode -> !Modes.isDirectory(inode.getValue().item().mode())
                        && inode.getValue().item().nlink() == 1)
                .map(Map.Entry::getKey)
                .toList();
        long withoutInode = single.getFirst();
        long withoutEntry = single.getLast();
        catalog.inodes.remove(withoutInode);
        catalog.entries.replaceAll((dir, entries) ->
                entries.stream().filter(entry -> entry.ino() != withoutEntry).toList());
        try (Volume volume = new Volume(2)) {
            VolumeRestore.Result result =
                    volume.call(() -> new VolumeRestore(volume.files(), catalog, ALL, QUIET).run());
            assertThat(result.leftOut()).isEqualTo(2);
            assertThat(result.inodes()).isEqualTo(catalog.inodes.size() - 1);
            assertThat(volume.catalog().inodes.keySet()).doesNotContain(withoutInode, withoutEntry);
            assertThat(volume.catalog().inodes).hasSize(catalog.inodes.size() - 1);
            volume.checkAtRest();
        }
    }

    @Test
    void aVolumeMustBeAbleToHoldTheCatalog() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 10);
        try (Volume volume = new Volume(1)) {
            VolumeRestore restore = new VolumeRestore(volume.files(), catalog, ALL, QUIET);
            volume.cluster.run(() -> assertFails(Errno.EOPNOTSUPP, restore::run));
        }
    }

    /** Some restores end between two records, others between the links of a file and its inode. */
    @Test
    void aRestoreThatIsCutOffGoesOnWhereItStopped() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 600);
        MountedCatalog other = randomCatalog(2, 20);
        List<Long> inos = List.copyOf(catalog.inodes.keySet());
        try (Volume volume = new Volume(2)) {
            volume.cluster.run(() -> assertThat(new VolumeRestore(volume.files(), catalog, ALL, QUIET).resume())
                    .isNull());
            for (int round = 1; round < 8; round++) {
                boolean resumes = round > 1;
                boolean withinFile = round % 2 == 0;
                long end = inos.get(inos.size() * round / 10);
                int[] passes = {0};
                CatalogSource cut = visitor -> {
                    boolean writes = ++passes[0] == 2;
                    catalog.forEach(record -> {
                        if (writes && !withinFile && record.ino() >= end && record.kind() == CatalogRecord.Kind.ENTRIES
                                || writes && record.ino() == inos.getLast()) {
                            throw new IOException("cut off");
                        }
                        visitor.record(record);
                    });
                };
                VolumeRestore.Contents contents = (ino, inode) -> {
                    if (withinFile && ino >= end) {
                        throw new IOException("cut off");
                    }
                    return ALL.of(ino, inode);
                };
                VolumeRestore restore = new VolumeRestore(volume.files(), cut, contents, QUIET, 10_000, 100);
                volume.cluster.run(() -> assertThatThrownBy(resumes ? restore::resume : restore::run)
                        .hasMessage("cut off"));
            }
            volume.cluster.run(
                    () -> assertThat(new VolumeRestore(volume.files(), other, ALL, QUIET, 10_000, 100).resume())
                            .isNull());
            VolumeRestore.Result result = volume.call(() -> Objects.requireNonNull(
                    new VolumeRestore(volume.files(), catalog, ALL, QUIET, 1 << 20, 100).resume()));
            assertThat(result.inodes()).isEqualTo(inos.size());
            assertSame(catalog, volume.catalog());
            volume.checkAtRest();
        }
    }

    /** Whoever tries again after a failure must not get a mix. */
    @Test
    void aVolumeThatWasBegunIsNotNew() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 300);
        long last = catalog.inodes.lastKey();
        VolumeRestore.Contents failing = (ino, inode) -> {
            throw new FsException(Errno.ETIMEDOUT, "no answer from the store");
        };
        try (Volume volume = new Volume(2)) {
            VolumeRestore begun = new VolumeRestore(volume.files(), catalog, failing, QUIET);
            volume.cluster.run(() -> assertThatThrownBy(begun::run)
                    .hasMessageMatching("inode \\d+ cannot be restored: no answer from the store"));
            VolumeRestore again = new VolumeRestore(volume.files(), catalog, ALL, QUIET);
            volume.cluster.run(() -> assertFails(Errno.ENOTEMPTY, again::run));
        }
        try (Volume volume = new Volume(2)) {
            catalog.inodes.get(last).item().setMode(0);
            VolumeRestore damaged = new VolumeRestore(volume.files(), catalog, ALL, QUIET);
            volume.cluster.run(() ->
                    assertThatThrownBy(damaged::run).hasMessageStartingWith("inode " + last + " cannot be restored"));
        }
    }

    @Test
    void onlyNewVolumesAreFilled() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 10);
        try (Volume volume = new Volume(2)) {
            VolumeRestore restore = new VolumeRestore(volume.files(), catalog, ALL, QUIET);
            volume.call(restore::run);
            volume.cluster.run(() -> assertFails(Errno.ENOTEMPTY, restore::run));
            assertSame(catalog, volume.catalog());
            volume.checkAtRest();
        }
    }

    /** NFS clients have handles of the files that were made since the catalog, also in an earlier restored volume. */
    @Test
    void noRestoreGivesNumbersThatAnEarlierVolumeHasGiven() throws Exception {
        MountedCatalog catalog = randomCatalog(2, 10);
        long used = NEXT_INO + 1_000_000;
        for (int minutes = 0; minutes < 2; minutes++) {
            long later = TimeUnit.MINUTES.toNanos(minutes);
            try (Volume volume = new Volume(2)) {
                long first = volume.call(() -> {
                    volume.node.host.clock().sleep(later);
                    new VolumeRestore(volume.files(), catalog, ALL, QUIET).run();
                    return volume.node
                            .vfs()
                            .mkdir(ROOT, 1, "new".getBytes(StandardCharsets.UTF_8), 0700)
                            .ino();
                });
                assertThat(first).isGreaterThan(used);
                used = first + 1_000_000;
            }
        }
    }
}
