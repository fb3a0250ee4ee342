package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.block.BlockCache;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.counter.Counters;
import org.scoutfs.device.Access;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;
import org.scoutfs.repair.RepairPlan;
import org.scoutfs.repair.UndoFile;

/** A block is damaged that only writers need: files can be read, the mount ends, and says what is damaged. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class DamagedSpaceTest {
    private static final int PORT = 26192;
    private static final byte[] CONTENTS = new byte[10_000];

    @TempDir
    private Path dir;

    private static Host host;
    private static SmallVolume volume;

    /** Where the super block refers to records of free space. */
    enum Place {
        META_ALLOC_0,
        META_ALLOC_1,
        DATA_ALLOC,
        SERVER_META_AVAIL_0,
        SERVER_META_AVAIL_1,
        SERVER_META_FREED_0,
        SERVER_META_FREED_1;

        long blkno(SuperBlock from) {
            return switch (this) {
                case META_ALLOC_0 -> from.metaAlloc(0).root().ref().blkno();
                case META_ALLOC_1 -> from.metaAlloc(1).root().ref().blkno();
                case DATA_ALLOC -> from.dataAlloc().root().ref().blkno();
                case SERVER_META_AVAIL_0 -> from.serverMetaAvail(0).ref().blkno();
                case SERVER_META_AVAIL_1 -> from.serverMetaAvail(1).ref().blkno();
                case SERVER_META_FREED_0 -> from.serverMetaFreed(0).ref().blkno();
                case SERVER_META_FREED_1 -> from.serverMetaFreed(1).ref().blkno();
            };
        }

        String text() {
            return name().toLowerCase(Locale.ROOT).replaceFirst("_([01])$", "[$1]");
        }
    }

    @BeforeAll
    static void create() throws Exception {
        host = Host.system();
        volume = SmallVolume.create(64L << 30, 64L << 30, 0x98, PORT);
        try (Mount mount = volume.mount(host)) {
            long dir = SmallVolume.mkdir(mount.vfs(), "dir");
            SmallVolume.write(mount.vfs(), dir, "file", CONTENTS);
        }
        // Another one, so that each list has been used.
        try (Mount mount = volume.mount(host)) {
            SmallVolume.write(mount.vfs(), 1, "second", CONTENTS);
        }
    }

    @AfterAll
    static void close() {
        host.close();
    }

    /** Null if there is no such block. */
    private static @Nullable SmallVolume damaged(Place place) throws Exception {
        SmallVolume copy = volume.copy();
        long blkno = place.blkno(copy.superBlock());
        if (blkno == 0) {
            return null;
        }
        SmallVolume.flip(copy.meta(), VolumeLayout.largeOffset(blkno) + 100);
        return copy;
    }

    private static Mount mount(SmallVolume volume, String options) throws FsException {
        return Mount.open(
                host,
                volume.meta().open(Access.READ_WRITE),
                volume.data().open(Access.READ_WRITE),
                MountOptions.parse("quorum_slot_nr=0" + options));
    }

    private static void readAll(Mount mount) throws FsException {
        long dir =
                mount.vfs().lookup(SmallVolume.ROOT, 1, SmallVolume.name("dir")).ino();
        assertThat(SmallVolume.read(mount.vfs(), dir, "file")).isEqualTo(CONTENTS);
        assertThat(SmallVolume.read(mount.vfs(), 1, "second")).isEqualTo(CONTENTS);
    }

    /** Mends, checks, writes files, and takes the repair back on another copy. */
    private void mends(SmallVolume broken, String... repairs) throws Exception {
        MemoryDevice before = broken.meta().copy("before");
        RepairPlan plan =
                RepairPlan.make(host, broken.meta(), broken.data(), CheckLimits.standard(), CheckProgress.NONE);
        assertThat(plan.obstacle()).isEmpty();
        assertThat(plan.left().problems()).isEmpty();
        assertThat(plan.left().leakedMetaBlocks()).isZero();
        assertThat(plan.hasMore()).isFalse();
        assertThat(plan.repairs()).containsAll(List.of(repairs));
        Path undo = dir.resolve("undo" + System.nanoTime());
        plan.apply(undo);
        assertThat(broken.check(host).problems()).isEmpty();

        SmallVolume mended = broken.copy();
        UndoFile.open(undo).undo(broken.meta());
        assertThat(broken.meta().hasSameContents(before)).isTrue();
        try (Mount mount = mount(mended, "")) {
            readAll(mount);
            SmallVolume.write(mount.vfs(), 1, "new", new byte[5_000_000]);
        }
        assertThat(mended.check(host).problems()).isEmpty();
        try (Mount mount = mount(mended, "")) {
            readAll(mount);
        }
    }

    @ParameterizedTest
    @EnumSource
    void recordsOfFreeSpaceAreMadeAnew(Place place) throws Exception {
        SmallVolume broken = damaged(place);
        if (broken != null) {
            mends(broken, place.text() + " is made anew");
        }
    }

    @Test
    void allRecordsAtOnceAreMadeAnew() throws Exception {
        SmallVolume broken = volume.copy();
        for (Place place : Place.values()) {
            damage(broken, place.blkno(broken.superBlock()));
        }
        mends(broken, "data_alloc is made anew");
    }

    private static void damage(SmallVolume volume, long blkno) throws Exception {
        if (blkno != 0) {
            SmallVolume.flip(volume.meta(), VolumeLayout.largeOffset(blkno) + 100);
        }
    }

    /** As after the death of a mount: its log trees have items, a bloom block, and free space of their own. */
    private static SmallVolume killed() throws Exception {
        SmallVolume copy = volume.copy();
        try (Mount mount = mount(copy, "")) {
            SmallVolume.write(mount.vfs(), 1, "last", CONTENTS);
            mount.vfs().syncfs();
            return copy.copy();
        }
    }

    private static List<LogTrees> logs(SmallVolume volume) throws Exception {
        List<LogTrees> logs = new ArrayList<>();
        SuperBlock superBlock = volume.superBlock();
        try (BlockCache cache = new BlockCache(
                volume.meta(), superBlock.fsid(), superBlock.totalMetaBlocks(), 16L << 20, host, new Counters())) {
            new BtreeReader(cache)
                    .forEach(
                            superBlock.logsRoot(),
                            Key.ZERO,
                            Key.MAX,
                            (key, seq, flags, block, offset, length) -> logs.add(LogTrees.read(block, offset)));
        }
        return logs;
    }

    @Test
    void damagedBloomBlocksMayContainAll() throws Exception {
        SmallVolume broken = killed();
        for (LogTrees log : logs(broken)) {
            damage(broken, log.bloomRef().blkno());
        }
        SmallVolume mounted = broken.copy();
        try (Mount mount = mount(mounted, ",ro")) {
            readAll(mount);
            assertThat(SmallVolume.read(mount.vfs(), 1, "last")).isEqualTo(CONTENTS);
        }
        mends(broken);
    }

    @Test
    void recordsOfDeadMountsAreMadeAnew() throws Exception {
        SmallVolume broken = killed();
        for (LogTrees log : logs(broken)) {
            damage(broken, log.bloomRef().blkno());
            damage(broken, log.metaAvail().ref().blkno());
            damage(broken, log.metaFreed().ref().blkno());
            damage(broken, log.dataAvail().root().ref().blkno());
            damage(broken, log.dataFreed().root().ref().blkno());
        }
        SmallVolume mounted = broken.copy();
        try (Mount mount = mount(mounted, ",ro")) {
            readAll(mount);
        }
        mends(broken);
    }

    /** What its records of free space do not say, nobody knows: a block of files could be written over. */
    @Test
    void nothingIsMadeAnewWhileFilesAreDamaged() throws Exception {
        SmallVolume broken = Objects.requireNonNull(damaged(Place.DATA_ALLOC));
        for (LogTrees log : logs(broken)) {
            damage(broken, log.itemRoot().ref().blkno());
        }
        damage(broken, broken.superBlock().fsRoot().ref().blkno());
        RepairPlan plan =
                RepairPlan.make(host, broken.meta(), broken.data(), CheckLimits.standard(), CheckProgress.NONE);
        assertThat(plan.repairs()).isEmpty();
        assertThat(plan.obstacle()).contains("other metadata blocks are damaged");
    }

    @ParameterizedTest
    @EnumSource
    void filesCanBeReadAndTheMountEnds(Place place) throws Exception {
        SmallVolume broken = damaged(place);
        if (broken == null) {
            return;
        }
        try (Mount mount = mount(broken, ",ro")) {
            readAll(mount);
        }
        assertThatThrownBy(() -> mount(broken, "").close())
                .isInstanceOfSatisfying(
                        FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EIO))
                .hasMessageContaining(place.text())
                .hasMessageContaining("checksum")
                .hasMessageContaining("scoutfs repair");
        assertThat(broken.superBlock().mountedClients().isEmpty())
                .as("a repair wants a volume that is not in use")
                .isTrue();
    }
}
