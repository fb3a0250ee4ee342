package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DataExtentValue;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.Types;
import org.scoutfs.format.Zones;
import org.scoutfs.fs.Modes;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.repair.RepairPlan;
import org.scoutfs.repair.UndoFile;
import org.scoutfs.vfs.Vfs;

/**
 * Items that contradict their keys, and fields that contradict other items: the check names each, and the repair mends
 * what follows from something else. Methods end with the numbers of the invariants
 * (spec/format/invariants.md#files-and-directories).
 */
@Tag("slow")
class RepairedInvariantsTest {
    private static final int PORT = 26197;
    private static final byte[] NOTHING = {};

    private static Host host;
    private static SoundVolume sound;

    @TempDir
    private Path dir;

    @BeforeAll
    static void create() throws Exception {
        host = Host.system();
        sound = SoundVolume.create(host, PORT);
    }

    @AfterAll
    static void close() {
        host.close();
    }

    private static RepairPlan plan(SmallVolume volume) throws Exception {
        return RepairPlan.make(host, volume.meta(), volume.data(), CheckLimits.standard(), CheckProgress.NONE);
    }

    /** Breaks a copy, in which the check finds one problem; repairs it, and takes that back. */
    private SmallVolume repaired(SoundVolume.Change change, String problem, String repair) throws Exception {
        SmallVolume broken = sound.changed(host, change).volume();
        MemoryDevice before = broken.meta().copy("before");
        assertThat(broken.check(host).problems()).containsExactly(problem);
        RepairPlan plan = plan(broken);
        assertThat(plan.repairs().getFirst()).isEqualTo(repair);
        assertThat(plan.ineffective()).isEmpty();
        assertThat(plan.hasMore()).isFalse();

        Path undo = dir.resolve("undo" + System.nanoTime());
        plan.apply(undo);
        assertThat(broken.check(host).problems()).isEmpty();
        SmallVolume mended = broken.copy();
        UndoFile.open(undo).undo(broken.meta());
        assertThat(broken.meta().hasSameContents(before)).isTrue();
        return mended;
    }

    private static SoundVolume.Change inode(long ino, Consumer<InodeItem> change) {
        return volume -> {
            InodeItem inode = volume.inode(ino);
            change.accept(inode);
            volume.put(ino, inode);
        };
    }

    /** Keys with more than items of their kind have. */
    @Test
    void removesItemsThatNothingLooksFor61() throws Exception {
        List<Key> strays = List.of(
                new Key(Zones.ORPHAN, 0, Types.ORPHAN, 51879, 1, 0),
                new Key(Zones.ORPHAN, 3, Types.ORPHAN, sound.file(), 0, 0),
                new Key(Zones.INODE_INDEX, 0, Types.META_SEQ, 1, sound.file(), 9),
                new Key(Zones.INODE_INDEX, 7, Types.DATA_SEQ, 1, sound.file(), 0));
        for (Key stray : strays) {
            repaired(
                    volume -> volume.put(stray, NOTHING),
                    "item %s has a key that no such item has, expected %s".formatted(stray, ItemShape.of(stray)),
                    "item %s, which nothing looks for, is removed".formatted(stray));
        }
        Key unknown = new Key(Zones.INODE_INDEX, 0, 5, 1, sound.file(), 0);
        repaired(
                volume -> volume.put(unknown, NOTHING),
                "item %s has an unknown type".formatted(unknown),
                "item %s, which nothing looks for, is removed".formatted(unknown));
        Key twin = new Key(Zones.FS, sound.dir(), Types.READDIR, 2, 1, 0);
        repaired(
                volume -> volume.put(twin, volume.value(Keys.readdir(sound.dir(), 2))),
                "item %s has a key that no such item has, expected %s".formatted(twin, Keys.readdir(sound.dir(), 2)),
                "item %s, which nothing looks for, is removed".formatted(twin));
    }

    /** It may be all that is left of a rule. */
    @Test
    void leavesStrayItemsWithValuesThatNothingElseHas() throws Exception {
        Key stray = new Key(Zones.QUOTA, 0, Types.QUOTA_RULE, 5, 1, 1);
        RepairPlan plan = plan(sound.changed(host, volume -> volume.put(stray, new byte[QuotaRule.SIZE]))
                .volume());
        assertThat(plan.repairs()).isEmpty();
        assertThat(plan.left().problems()).hasSize(1);
    }

    private static byte[] rule() {
        QuotaRule.Name name = new QuotaRule.Name(13, QuotaRule.SOURCE_LITERAL, 0);
        byte[] value = new byte[QuotaRule.SIZE];
        new QuotaRule(7, List.of(name, name, name), QuotaRule.OP_DATA, 33, 0).write(MemorySegment.ofArray(value), 0);
        return value;
    }

    @Test
    void rulesBecomeWhatTheirHashesSay62() throws Exception {
        byte[] rule = rule();
        long hash = Hashes.fnv1a64(rule);
        Key right = Keys.quotaRule(hash, 0);
        for (int at = 0; at < rule.length; at += 5) {
            byte[] damaged = rule.clone();
            damaged[at] ^= 2;
            SmallVolume mended = repaired(
                    volume -> volume.put(right, damaged),
                    "quota rule %s: hash %x is not that of the rule, %x"
                            .formatted(right, hash, Hashes.fnv1a64(damaged)),
                    "quota rule %s becomes what its hash says: %s"
                            .formatted(right, QuotaRule.read(MemorySegment.ofArray(rule), 0)));
            assertThat(value(mended, right)).isEqualTo(rule);
        }
        Key wrong = Keys.quotaRule(hash ^ 0x6000, 0);
        SmallVolume mended = repaired(
                volume -> volume.put(wrong, rule),
                "quota rule %s: hash %x is not that of the rule, %x".formatted(wrong, wrong.second(), hash),
                "quota rule %s gets the key that its hash needs".formatted(wrong));
        assertThat(value(mended, right)).isEqualTo(rule);
    }

    private static byte[] value(SmallVolume volume, Key key) throws FsException {
        try (EditedVolume edited = new EditedVolume(volume.meta(), host)) {
            return edited.value(key);
        }
    }

    @Test
    void attributesGetTheirNamesAndKeysBack() throws Exception {
        byte[] name = SmallVolume.name(SoundVolume.SRCH);
        long hash = Hashes.xattrNameHash(name);
        Key right = Keys.xattr(sound.tagged(), hash, 2, 0);
        byte[] value = value(sound.volume(), right);
        Key wrong = Keys.xattr(sound.tagged(), hash ^ 6, 2, 0);
        SmallVolume mended = repaired(
                volume -> {
                    volume.delete(right);
                    volume.put(wrong, value);
                },
                "xattr %s: hash is not that of its name".formatted(wrong),
                "inode %d: attribute '%s' gets the key that its name needs"
                        .formatted(sound.tagged(), SoundVolume.SRCH));
        assertThat(value(mended, right)).isEqualTo(value);
    }

    /** A volume of its own after one mount, merged. */
    private static SmallVolume merged(long fsid, MountedChange change) throws Exception {
        SmallVolume volume = SmallVolume.create(64L << 30, 64L << 30, fsid, PORT + 1);
        try (Mount mount = volume.mount(host)) {
            change.apply(mount.vfs());
        }
        try (EditedVolume edited = new EditedVolume(volume.meta(), host)) {
            edited.merge();
            edited.commit();
        }
        assertThat(volume.check(host).problems()).isEmpty();
        return volume;
    }

    private interface MountedChange {
        void apply(Vfs vfs) throws FsException;
    }

    private void mends(SmallVolume volume, String problem, String repair) throws Exception {
        assertThat(volume.check(host).problems()).containsExactly(problem);
        RepairPlan plan = plan(volume);
        assertThat(plan.obstacle()).isEmpty();
        assertThat(plan.repairs()).contains(repair);
        assertThat(plan.left().problems()).isEmpty();
    }

    @Test
    void attributesOfSeveralPartsGetTheirNamesAndKeysBack() throws Exception {
        byte[] name = SmallVolume.name("user.plain");
        long[] ino = {0};
        SmallVolume volume = merged(0x95, vfs -> {
            ino[0] = SmallVolume.write(vfs, 1, "file", new byte[0]);
            vfs.setxattr(SmallVolume.ROOT, ino[0], name, new byte[2000], 0, false);
        });
        long hash = Hashes.xattrNameHash(name);
        Key first = Keys.xattr(ino[0], hash, 0, 0);
        SmallVolume renamed = volume.copy();
        try (EditedVolume edited = new EditedVolume(renamed.meta(), host)) {
            byte[] part = edited.value(first);
            part[12] ^= 1;
            edited.put(first, part);
            edited.commit();
        }
        mends(
                renamed,
                "xattr " + first + ": hash is not that of its name",
                "inode %d: attribute 'user.plain' gets its name back".formatted(ino[0]));
        try (EditedVolume edited = new EditedVolume(volume.meta(), host)) {
            for (int part = 0; part < 3; part++) {
                Key key = Keys.xattr(ino[0], hash, 0, part);
                edited.put(Keys.xattr(ino[0], hash ^ 0x800000, 0, part), edited.value(key));
                edited.delete(key);
            }
            edited.commit();
        }
        mends(
                volume,
                "xattr " + Keys.xattr(ino[0], hash ^ 0x800000, 0, 0) + ": hash is not that of its name",
                "inode %d: attribute 'user.plain' gets the key that its name needs".formatted(ino[0]));
    }

    @Test
    void flagsThatDoNotExistAreCleared63() throws Exception {
        repaired(
                inode(sound.file(), inode -> inode.setFlags(InodeItem.FLAG_RETENTION | 0x40)),
                "inode %d: unknown flags 40".formatted(sound.file()),
                "inode %d: flags 66 becomes 2".formatted(sound.file()));
        repaired(
                inode(sound.file(), inode -> inode.setFlags(1 << 31)),
                "inode %d: unknown flags 80000000".formatted(sound.file()),
                "inode %d: flags %d becomes 0".formatted(sound.file(), 1 << 31));
    }

    @Test
    void extentsThatStandForNothingAreRemoved49() throws Exception {
        for (long blocks : new long[] {0, 2}) {
            repaired(
                    volume -> volume.put(Keys.dataExtent(sound.file(), 9, blocks), new byte[DataExtentValue.SIZE]),
                    "inode %d: extent %d+%d to 0 with flags 0".formatted(sound.file(), 10 - blocks, blocks),
                    "inode %d: an extent that stands for nothing is removed".formatted(sound.file()));
        }
    }

    @Test
    void filesGetTheirContentsBack64() throws Exception {
        for (long size : new long[] {0, 4096, -5}) {
            repaired(
                    inode(sound.file(), inode -> inode.setSize(size)),
                    "inode %d: size %d, its contents have 2 blocks".formatted(sound.file(), size),
                    "inode %d: size %d becomes 8192".formatted(sound.file(), size));
        }
    }

    /** Blocks behind the end that are reserved only, and those of a truncation that was interrupted. */
    @Test
    void blocksBehindTheEndMayBeReserved() throws Exception {
        assertThat(sound.problemsAfter(host, inode(sound.file(), inode -> inode.setSize(4097))))
                .isEmpty();
        assertThat(sound.problemsAfter(host, inode(sound.file(), inode -> {
                    inode.setSize(10);
                    inode.setFlags(InodeItem.FLAG_TRUNCATE);
                })))
                .isEmpty();
        assertThat(sound.problemsAfter(host, volume -> {
                    Key key = Keys.dataExtent(sound.file(), 1, 2);
                    byte[] value = volume.value(key);
                    DataExtentValue extent = DataExtentValue.read(MemorySegment.ofArray(value), 0);
                    new DataExtentValue(extent.blkno(), DataExtentValue.FLAG_UNWRITTEN)
                            .write(MemorySegment.ofArray(value), 0);
                    volume.put(key, value);
                    InodeItem inode = volume.inode(sound.file());
                    inode.setSize(0);
                    inode.setOnlineBlocks(0);
                    volume.put(sound.file(), inode);
                }))
                .isEmpty();
    }

    @Test
    void symbolicLinksHaveTheSizeOfTheirTargets() throws Exception {
        repaired(
                inode(sound.link(), inode -> inode.setSize(3)),
                "symlink %d: size 3, its parts have 7 bytes".formatted(sound.link()),
                "inode %d: size 3 becomes 7".formatted(sound.link()));
        byte[] full = new byte[896];
        Arrays.fill(full, (byte) 'x');
        assertThat(sound.problemsAfter(host, volume -> {
                    volume.put(Keys.symlink(sound.link(), 0), full);
                    InodeItem inode = volume.inode(sound.link());
                    inode.setSize(896);
                    volume.put(sound.link(), inode);
                }))
                .as("no NUL at the end")
                .hasSize(1);
    }

    @Test
    void targetsOfOthersAreRemoved65() throws Exception {
        for (long ino : new long[] {sound.only(), sound.dir()}) {
            repaired(
                    volume -> volume.put(Keys.symlink(ino, 0), SmallVolume.name("x\0")),
                    "inode %d has the target of a symbolic link and is none".formatted(ino),
                    "inode %d: the target of a symbolic link is removed, since it is none".formatted(ino));
        }
    }

    @Test
    void socketsHaveNoSize65() throws Exception {
        long[] ino = {0};
        SmallVolume volume = merged(
                0x97,
                vfs -> ino[0] = vfs.mknod(SmallVolume.ROOT, 1, SmallVolume.name("socket"), Modes.S_IFSOCK | 0600, 0)
                        .ino());
        try (EditedVolume edited = new EditedVolume(volume.meta(), host)) {
            InodeItem inode = edited.inode(ino[0]);
            inode.setSize(5);
            edited.put(ino[0], inode);
            edited.commit();
        }
        mends(
                volume,
                "inode %d: size 5, and it has no contents".formatted(ino[0]),
                "inode %d: size 5 becomes 0".formatted(ino[0]));
    }

    @Test
    void newEntriesNeedAPosition66() throws Exception {
        long[] ino = {0};
        SmallVolume volume = merged(0x96, vfs -> ino[0] = SmallVolume.mkdir(vfs, "empty"));
        try (EditedVolume edited = new EditedVolume(volume.meta(), host)) {
            InodeItem inode = edited.inode(ino[0]);
            inode.setNextReaddirPos(0);
            edited.put(ino[0], inode);
            edited.commit();
        }
        mends(
                volume,
                "directory %d: next_readdir_pos is 0".formatted(ino[0]),
                "inode %d: next_readdir_pos 0 becomes 2".formatted(ino[0]));
    }
}
