package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DataExtentValue;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.TotlValue;
import org.scoutfs.format.Zones;
import org.scoutfs.host.Host;
import org.scoutfs.vfs.Vfs;

/**
 * Breaks each invariant of files and directories (spec/format/invariants.md#files-and-directories) on purpose, and sees
 * that the check finds just that and what follows from it. The numbers are those of the invariants.
 */
@Tag("slow")
class FileInvariantsTest {
    private static final byte[] NOTHING = new byte[0];

    private static Host host;
    private static SoundVolume sound;

    @BeforeAll
    static void create() throws Exception {
        host = Host.system();
        sound = SoundVolume.create(host, 26150);
    }

    @AfterAll
    static void close() {
        host.close();
    }

    private static void finds(SoundVolume.Change change, String... problems) throws Exception {
        assertThat(sound.problemsAfter(host, change)).containsExactlyInAnyOrder(problems);
    }

    @Test
    void oldFormat36() throws Exception {
        SmallVolume old = SmallVolume.create(64L << 30, 64L << 30, 0x98, 26152, 1);
        assertThat(old.check(host).problems()).isEmpty();
        try (EditedVolume edited = new EditedVolume(old.meta(), host)) {
            edited.put(Keys.quotaRule(1, 1), new byte[QuotaRule.SIZE]);
            InodeItem root = edited.inode(Vfs.ROOT_INO);
            root.setFlags(InodeItem.FLAG_RETENTION);
            byte[] value = new byte[InodeItem.SIZE_V1];
            root.write(MemorySegment.ofArray(value), 0, value.length);
            edited.put(Keys.inode(Vfs.ROOT_INO), value);
            edited.commit();
        }
        assertThat(old.check(host).problems())
                .containsExactly(
                        "quota rule 10.0.4.1.1.0 in a volume of format version 1",
                        "inode 1: retention in a volume of format version 1 (0 blocks)");
        try (EditedVolume edited = new EditedVolume(old.meta(), host)) {
            edited.put(Vfs.ROOT_INO, edited.inode(Vfs.ROOT_INO));
            edited.commit();
        }
        assertThat(old.check(host).problems())
                .contains("inode 1: item of %d bytes".formatted(InodeItem.SIZE))
                .doesNotContain("inode 1: retention in a volume of format version 1 (0 blocks)");
    }

    private interface InodeChange {
        void apply(InodeItem inode);
    }

    private static SoundVolume.Change inode(long ino, InodeChange change) {
        return volume -> {
            InodeItem inode = volume.inode(ino);
            change.apply(inode);
            volume.put(ino, inode);
        };
    }

    @Test
    void soundVolumeHasNoProblems() throws Exception {
        finds(volume -> {});
    }

    @Test
    void numbersAndSequences5And6() throws Exception {
        finds(
                volume -> volume.superBlock.setNextIno(sound.only()),
                "inode %d is not below next_ino %d".formatted(sound.only(), sound.only()));
        long seq = 1L << 40;
        finds(
                volume -> {
                    InodeItem inode = volume.inode(sound.file());
                    volume.delete(Keys.metaSeqIndex(inode.metaSeq(), sound.file()));
                    inode.setMetaSeq(seq);
                    volume.put(sound.file(), inode);
                    volume.put(Keys.metaSeqIndex(seq, sound.file()), NOTHING);
                },
                "inode %d: seq %d is above the super block's %d"
                        .formatted(
                                sound.file(), seq, sound.volume().superBlock().seq()));
    }

    @Test
    void lengthsOfValues36() throws Exception {
        finds(
                volume -> volume.put(Keys.quotaRule(1, 1), new byte[3]),
                "item 10.0.4.1.1.0 has a value of 3 bytes, expected 48");
        long only = sound.only();
        finds(
                volume -> volume.put(Keys.inode(only), new byte[100]),
                "inode %d: item of 100 bytes".formatted(only),
                "inode %d has items but no inode item".formatted(only),
                "directory %d position 2: inode %d does not exist".formatted(sound.sub(), only),
                "inode_count 1 and deltas 6, there are 6 inodes");
    }

    @Test
    void indexesOfInodes37() throws Exception {
        long file = sound.file();
        finds(
                volume -> volume.delete(Keys.metaSeqIndex(volume.inode(file).metaSeq(), file)),
                "inode %d: meta_seq %d, its index item says -1"
                        .formatted(file, inode(file).metaSeq()));
        finds(
                volume -> volume.put(Keys.metaSeqIndex(1, file), NOTHING),
                "inode %d has two meta_seq index items".formatted(file));
        finds(
                volume -> volume.put(Keys.dataSeqIndex(1, sound.dir()), NOTHING),
                "inode %d: data_seq index 1, expected -1".formatted(sound.dir()));
        finds(
                volume -> volume.put(Keys.dataSeqIndex(1, file), NOTHING),
                "inode %d has two data_seq index items".formatted(file));
    }

    private static InodeItem inode(long ino) throws FsException {
        try (EditedVolume volume = new EditedVolume(sound.volume().meta(), host)) {
            return volume.inode(ino);
        }
    }

    @Test
    void links38To40() throws Exception {
        finds(
                inode(sound.file(), inode -> inode.setNlink(3)),
                "inode %d: nlink 3, it has 2 backrefs".formatted(sound.file()));
        finds(
                inode(sound.dir(), inode -> inode.setNlink(5)),
                "directory %d: nlink 5 with 1 subdirectories".formatted(sound.dir()));
        finds(
                volume -> volume.put(Keys.orphan(sound.file()), NOTHING),
                "inode %d: nlink 2, orphan item exists".formatted(sound.file()));
        finds(
                inode(sound.only(), inode -> inode.setNlink(0)),
                "inode %d: nlink 0, orphan item missing".formatted(sound.only()),
                "inode %d: nlink 0, it has 1 backrefs".formatted(sound.only()));
    }

    @Test
    void itemsOfEntries41() throws Exception {
        long sub = sound.sub();
        finds(
                volume -> volume.delete(Keys.readdir(sub, 2)),
                "directory %d position 2: of its three items only 2 are there".formatted(sub));
        finds(
                volume -> {
                    byte[] value = volume.value(Keys.readdir(sub, 2));
                    value[value.length - 1]++;
                    volume.put(Keys.readdir(sub, 2), value);
                },
                "directory %d position 2: its items differ".formatted(sub));
        Dirent wrong = new Dirent(sound.only(), 77, 2, DirentType.REGULAR.code(), SmallVolume.name("only"));
        finds(
                volume -> {
                    volume.deleteEntry(sub, volume.entry(sub, 2));
                    volume.putEntry(sub, wrong);
                },
                "entry %s: hash 4d is not that of its name".formatted(Keys.dirent(sub, 77, 2)));
    }

    /** An item that speaks of another place differs from the other two, too. */
    @Test
    void placesOfEntries41() throws Exception {
        long sub = sound.sub();
        long only = sound.only();
        Dirent entry = Dirent.of(only, 2, DirentType.REGULAR, SmallVolume.name("only"));
        byte[] elsewhere = new byte[entry.size()];
        Dirent.of(only, 1L << 40, DirentType.REGULAR, entry.name()).write(MemorySegment.ofArray(elsewhere), 0);
        Key backref = Keys.backref(only, sub, 2);
        finds(
                volume -> volume.put(backref, elsewhere),
                "backref %s: its value says ino %d pos %d".formatted(backref, only, 1L << 40),
                "directory %d position 2: its items differ".formatted(sub));
        Key byName = Keys.dirent(sub, entry.hash(), 2);
        Key wrong = Keys.dirent(sub, entry.hash() + 1, 2);
        finds(
                volume -> {
                    byte[] value = volume.value(byName);
                    volume.delete(byName);
                    volume.put(wrong, value);
                },
                "entry %s: its value says hash %x pos 2".formatted(wrong, entry.hash()));
    }

    @Test
    void onlyDirectoriesHaveEntries39And44() throws Exception {
        long file = sound.file();
        finds(
                volume -> {
                    volume.putEntry(file, Dirent.of(sound.only(), 2, DirentType.REGULAR, SmallVolume.name("x")));
                    inode(file, inode -> inode.setNextReaddirPos(3)).apply(volume);
                    inode(sound.only(), inode -> inode.setNlink(2)).apply(volume);
                },
                "inode %d has entries and is no directory".formatted(file));
        finds(
                volume -> volume.put(new Key(Zones.FS, file, 99, 0, 0, 0), NOTHING),
                "item 16.%d.99.0.0.0 has an unknown type".formatted(file));
    }

    @Test
    void names42() throws Exception {
        long sub = sound.sub();
        for (String name : List.of("on/y", "on\0y", ".", "..")) {
            Dirent wrong = Dirent.of(sound.only(), 2, DirentType.REGULAR, SmallVolume.name(name));
            finds(
                    volume -> {
                        volume.deleteEntry(sub, volume.entry(sub, 2));
                        volume.putEntry(sub, wrong);
                        inode(sub, inode -> inode.setSize(name.length())).apply(volume);
                    },
                    "entry %s: its name is not allowed".formatted(Keys.dirent(sub, wrong.hash(), 2)));
        }
        finds(
                volume -> {
                    volume.putEntry(sub, Dirent.of(sound.only(), 3, DirentType.REGULAR, SmallVolume.name("only")));
                    inode(sound.only(), inode -> inode.setNlink(2)).apply(volume);
                    inode(sub, inode -> {
                                inode.setSize(8);
                                inode.setNextReaddirPos(4);
                            })
                            .apply(volume);
                },
                "entry %s: the directory has this name twice"
                        .formatted(Keys.dirent(sub, Hashes.direntHash(SmallVolume.name("only")), 3)));
    }

    @Test
    void positionsTypesAndSizes43To45() throws Exception {
        long sub = sound.sub();
        finds(
                inode(sub, inode -> inode.setNextReaddirPos(2)),
                "directory %d: entry at position 2, next_readdir_pos is 2".formatted(sub));
        finds(
                volume -> {
                    volume.deleteEntry(sub, volume.entry(sub, 2));
                    volume.putEntry(sub, Dirent.of(sound.only(), 1, DirentType.REGULAR, SmallVolume.name("only")));
                },
                "directory %d: entry at position 1, next_readdir_pos is 3".formatted(sub));
        finds(
                volume -> volume.putEntry(sub, Dirent.of(sound.only(), 2, DirentType.SOCKET, SmallVolume.name("only"))),
                "directory %d position 2: type 6, inode %d has mode 100644".formatted(sub, sound.only()));
        finds(inode(sub, inode -> inode.setSize(5)), "directory %d: size 5, its names have 4 bytes".formatted(sub));
    }

    @Test
    void directoriesInACircle46() throws Exception {
        finds(
                volume -> {
                    Dirent dir = volume.entry(Vfs.ROOT_INO, 2);
                    volume.deleteEntry(Vfs.ROOT_INO, dir);
                    inode(Vfs.ROOT_INO, inode -> {
                                inode.setSize(0);
                                inode.setNlink(2);
                            })
                            .apply(volume);
                    volume.putEntry(sound.sub(), Dirent.of(sound.dir(), 3, DirentType.DIRECTORY, dir.name()));
                    inode(sound.sub(), inode -> {
                                inode.setSize(7);
                                inode.setNlink(3);
                                inode.setNextReaddirPos(4);
                            })
                            .apply(volume);
                },
                "directory %d cannot be reached from the root".formatted(sound.dir()),
                "directory %d cannot be reached from the root".formatted(sound.sub()));
    }

    @Test
    void symbolicLinks47() throws Exception {
        long link = sound.link();
        for (String target : List.of("targets", "tar\0et\0")) {
            finds(
                    volume -> volume.put(Keys.symlink(link, 0), SmallVolume.name(target)),
                    "symlink %d: size 7, its parts have 7 bytes".formatted(link));
        }
        finds(
                volume -> {
                    volume.delete(Keys.symlink(link, 0));
                    volume.put(Keys.symlink(link, 1), SmallVolume.name("target\0"));
                },
                "symlink %d: size 7, its parts have 7 bytes".formatted(link));
        finds(
                volume -> {
                    volume.put(Keys.symlink(link, 0), SmallVolume.name("\0"));
                    inode(link, inode -> inode.setSize(1)).apply(volume);
                },
                "symlink %d: size 1, its parts have 1 bytes".formatted(link));
    }

    @Test
    void attributes48() throws Exception {
        long tagged = sound.tagged();
        finds(
                inode(tagged, inode -> inode.setNextXattrId(2)),
                "inode %d: xattr id 2, next_xattr_id is 2".formatted(tagged));
        Key srch = Keys.xattr(tagged, Hashes.xattrNameHash(SmallVolume.name(SoundVolume.SRCH)), 2, 0);
        Key moved = Keys.xattr(tagged, 5, 2, 0);
        finds(
                volume -> {
                    byte[] value = volume.value(srch);
                    volume.delete(srch);
                    volume.put(moved, value);
                },
                "xattr %s: hash is not that of its name".formatted(moved));
    }

    @Test
    void extents49And50() throws Exception {
        finds(
                volume -> {
                    volume.put(Keys.dataExtent(sound.dir(), 0, 1), extent(0, DataExtentValue.FLAG_OFFLINE));
                    inode(sound.dir(), inode -> inode.setOfflineBlocks(1)).apply(volume);
                },
                "inode %d has extents and is no regular file".formatted(sound.dir()));
        long only = sound.only();
        extent(only, 4, 6, 0, 1, "inode %d: extent -1+6 to 0 with flags 1");
        extent(only, 4, 0, 0, 1, "inode %d: extent 5+0 to 0 with flags 1");
        extent(only, 4, 2, 0, 0, "inode %d: extent 3+2 to 0 with flags 0");
        extent(only, 4, 2, 0, 9, "inode %d: extent 3+2 to 0 with flags 9");
        extent(only, 1L << 52, 1, 0, 1, "inode %d: extent 4503599627370496+1 to 0 with flags 1");
        extent(sound.file(), 2, 2, 0, 1, "inode %d: extent 1+2 to 0 with flags 1");
        finds(
                volume -> {
                    volume.put(Keys.dataExtent(only, 1, 2), extent(63, 0));
                    inode(only, inode -> {
                                inode.setOnlineBlocks(2);
                                inode.setSize(8192);
                            })
                            .apply(volume);
                },
                "inode %d: data blocks 63+2 are outside of [64, %d)"
                        .formatted(only, sound.volume().superBlock().totalDataBlocks()));
        finds(
                inode(sound.file(), inode -> inode.setOnlineBlocks(3)),
                "inode %d: online 3 offline 0, its extents have 2 and 0".formatted(sound.file()));
    }

    private static byte[] extent(long blkno, int flags) {
        byte[] value = new byte[DataExtentValue.SIZE];
        new DataExtentValue(blkno, flags).write(MemorySegment.ofArray(value), 0);
        return value;
    }

    /** An inode gets this extent, too. */
    private static void extent(long ino, long last, long len, long blkno, int flags, String problem) throws Exception {
        finds(volume -> volume.put(Keys.dataExtent(ino, last, len), extent(blkno, flags)), problem.formatted(ino));
    }

    @Test
    void tags51To53() throws Exception {
        byte[] total = new byte[TotlValue.SIZE];
        new TotlValue(11, 1).write(MemorySegment.ofArray(total), 0);
        finds(
                volume -> volume.put(Keys.totl(1, 2, 3), total),
                "totals are [12.1.0.2.3.0=TotlValue[total=11, count=1]], "
                        + "the attributes sum up to [12.1.0.2.3.0=TotlValue[total=10, count=1]]");
        finds(volume -> volume.delete(Keys.indx(4, 5, sound.tagged(), 1)), "0 indx items, the attributes want 1");
        byte[] name = SmallVolume.name(SoundVolume.SRCH);
        finds(
                volume -> volume.delete(Keys.xattr(sound.tagged(), Hashes.xattrNameHash(name), 2, 0)),
                "srch files lack [] and have too much of [SrchEntry[hash=%d, ino=%d, id=2]]"
                        .formatted(Hashes.srchHash(name), sound.tagged()));
    }

    @Test
    void inodes54And55() throws Exception {
        finds(
                volume -> volume.superBlock.setInodeCount(volume.superBlock.inodeCount() + 1),
                "inode_count 2 and deltas 6, there are 7 inodes");
        finds(volume -> volume.put(Keys.symlink(999, 0), NOTHING), "inode 999 has items but no inode item");
    }

    @Test
    void dataBlocks57() throws Exception {
        long file = sound.file();
        finds(
                volume -> {
                    volume.delete(Keys.dataExtent(file, 1, 2));
                    inode(file, inode -> inode.setOnlineBlocks(0)).apply(volume);
                },
                "data blocks %d..%d belong to nobody".formatted(firstBlock(), firstBlock() + 1));
        finds(
                volume -> {
                    volume.put(Keys.dataExtent(sound.only(), 1, 2), volume.value(Keys.dataExtent(file, 1, 2)));
                    inode(sound.only(), inode -> {
                                inode.setOnlineBlocks(2);
                                inode.setSize(8192);
                            })
                            .apply(volume);
                },
                "data blocks from %d on belong to inode %d and to inode %d"
                        .formatted(firstBlock(), file, sound.only()));
    }

    private static long firstBlock() throws FsException {
        try (EditedVolume volume = new EditedVolume(sound.volume().meta(), host)) {
            return DataExtentValue.read(MemorySegment.ofArray(volume.value(Keys.dataExtent(sound.file(), 1, 2))), 0)
                    .blkno();
        }
    }
}
