package org.scoutfs.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.bulk.Entries.enter;
import static org.scoutfs.bulk.Entries.file;
import static org.scoutfs.bulk.Entries.link;
import static org.scoutfs.bulk.Entries.name;
import static org.scoutfs.bulk.Entries.run;
import static org.scoutfs.bulk.Entries.stat;
import static org.scoutfs.bulk.Entries.symlink;
import static org.scoutfs.bulk.Entries.walk;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.TestClient;
import org.scoutfs.fs.TestVolume;
import org.scoutfs.vfs.CacheOwner;
import org.scoutfs.vfs.LocalVfs;
import org.scoutfs.vfs.PathFiles;
import org.scoutfs.vfs.SimpleCredentials;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class BulkOrderTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final SimpleCredentials USER = SimpleCredentials.user(1000, 1000, Set.of(50), 022);

    private final SortedMap<Long, Boolean> told = new TreeMap<>();
    private int timesTold;
    private TestVolume volume;
    private TestClient mount;
    private LocalVfs vfs;
    private PathFiles files;

    @BeforeAll
    void mount() throws Exception {
        volume = TestVolume.create();
        mount = volume.mountWithData();
        vfs = mount.vfs;
        vfs.setCacheOwner(new CacheOwner() {
            @Override
            public void revoke(long firstIno, long lastIno, boolean keepReadable) {}

            @Override
            public void revoked(long firstIno, long lastIno, boolean keepReadable) {}

            @Override
            public synchronized void changed(long ino, boolean contents) {
                told.merge(ino, contents, Boolean::logicalOr);
                timesTold++;
            }

            @Override
            public synchronized void changed(SortedMap<Long, Boolean> inodes) {
                told.putAll(inodes);
                timesTold++;
            }
        });
        files = new PathFiles(vfs, ROOT);
    }

    @AfterAll
    void unmount() throws Exception {
        mount.close();
        volume.close();
        assertThat(volume.check().problems()).isEmpty();
    }

    private long directory(String name, int mode, int uid, int gid) throws FsException {
        long ino = vfs.mkdir(ROOT, 1, name(name), 0755).ino();
        vfs.setattr(ROOT, ino, AttributeChanges.NONE.withOwner(uid, gid));
        vfs.setattr(ROOT, ino, AttributeChanges.NONE.withMode(mode));
        return ino;
    }

    private String text(String path) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        files.copyOut(path, out);
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void makesATreeAndTellsCachesOnce() throws Exception {
        long dir = directory("made", 0755, 0, 0);
        timesTold = 0;
        told.clear();
        Xattr xattr = new Xattr(name("user.a"), name("b"));
        assertThat(run(
                        BulkOrder.WRITE,
                        vfs,
                        ROOT,
                        dir,
                        enter("d"),
                        file("f", "hello", 04755, 7, 8, List.of(xattr)),
                        symlink("s", "f"),
                        link("l", "d/f"),
                        BulkEntry.leave(),
                        BulkEntry.of(
                                Kind.SET,
                                name("d"),
                                stat(Modes.S_IFDIR | 0500, 5, 6, 0),
                                List.of(),
                                MemorySegment.NULL),
                        file("g", "")))
                .containsExactly(Outcome.MADE, 0, 0, 0, 0, 0, 0);
        assertThat(timesTold).isOne();
        assertThat(told).containsEntry(dir, true);
        Attributes made = files.stat("/made/d/f");
        assertThat(text("/made/d/l")).isEqualTo("hello");
        assertThat(made.mode()).isEqualTo(Modes.S_IFREG | 04755);
        assertThat(List.of(made.uid(), made.gid(), made.nlink())).containsExactly(7, 8, 2);
        assertThat(made.mtime()).isEqualTo(Entries.TIME);
        assertThat(vfs.getxattr(ROOT, made.ino(), name("user.a"))).isEqualTo(name("b"));
        assertThat(files.stat("/made/d").mode()).isEqualTo(Modes.S_IFDIR | 0500);
        assertThat(files.stat("/made/d").mtime()).isEqualTo(Entries.TIME);
    }

    @Test
    void leavesWhatIsTheSameAndReplacesWhatDiffers() throws Exception {
        long dir = directory("again", 0755, 0, 0);
        run(BulkOrder.WRITE, vfs, ROOT, dir, file("f", "one"), symlink("s", "x"), enter("d"));
        long ino = files.stat("/again/f").ino();
        assertThat(run(
                        BulkOrder.WRITE,
                        vfs,
                        ROOT,
                        dir,
                        file("f", "one", 0600, 0, 0, List.of()),
                        symlink("s", "x"),
                        symlink("s", "y"),
                        file("d", "x"),
                        enter("f"),
                        file("lost", "x"),
                        BulkEntry.leave(),
                        file("h", "x")))
                .containsExactly(
                        Outcome.SAME,
                        Outcome.SAME,
                        0,
                        -Errno.EISDIR.number(),
                        -Errno.ENOTDIR.number(),
                        Outcome.LEFT_OUT,
                        0,
                        0);
        assertThat(files.stat("/again/f").ino()).isEqualTo(ino);
        assertThat(files.stat("/again/f").mode()).isEqualTo(Modes.S_IFREG | 0600);
        run(BulkOrder.WRITE, vfs, ROOT, dir, file("f", "other"));
        assertThat(text("/again/f")).isEqualTo("other");
        BulkEntry compared = BulkEntry.of(
                Kind.COMPARE, name("f"), stat(Modes.S_IFREG | 0644, 0, 0, 5), List.of(), MemorySegment.NULL);
        assertThat(run(BulkOrder.WRITE, vfs, ROOT, dir, compared)).containsExactly(Outcome.SAME);
    }

    private static BulkEntry as(Kind kind, BulkEntry file) {
        return BulkEntry.of(kind, file.name(), file.stat(), file.xattrs(), file.data());
    }

    @Test
    void anAddedFileReplacesNothingAndHasNoNameUnlessItIsWhole() throws Exception {
        long dir = directory("added", 0755, 0, 0);
        Xattr refused = new Xattr(name("unknown.a"), name("b"));

        assertThat(run(
                        BulkOrder.WRITE,
                        vfs,
                        ROOT,
                        dir,
                        as(Kind.ADD, file("f", "first", 04750, 7, 8, List.of())),
                        as(Kind.ADD, file("f", "second")),
                        as(Kind.ADD, file("g", "third", 0644, 0, 0, List.of(refused)))))
                .containsExactly(Outcome.DONE, -Errno.EEXIST.number(), -Errno.EOPNOTSUPP.number());

        assertThat(run(
                        BulkOrder.VERIFY,
                        vfs,
                        ROOT,
                        dir,
                        file("f", "first", 04750, 7, 8, List.of()),
                        file("g", "third")))
                .containsExactly(Outcome.SAME, -Errno.ENOENT.number());
        assertThat(files.stat("/added/f").nlink()).isOne();
        assertThat(run(BulkOrder.WRITE, vfs, USER, dir, as(Kind.ADD, file("h", ""))))
                .containsExactly(-Errno.EACCES.number());
    }

    /** Asks whether the file f is an inode with some contents and attributes. */
    private int match(long dir, long ino, long version, String contents, List<Xattr> xattrs) throws Exception {
        FileStat is = stat(Modes.S_IFREG | 0644, 0, 0, contents.length());
        FileStat stat = new FileStat(is.mode(), 0, 0, 0, is.atime(), is.mtime(), 1, is.size(), ino, 0, 0, 0);
        ByteBuffer data = ByteBuffer.allocate(40)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(version)
                .put(MessageDigest.getInstance("SHA-256").digest(name(contents)));
        return run(
                        BulkOrder.VERIFY,
                        vfs,
                        ROOT,
                        dir,
                        BulkEntry.of(Kind.MATCH, name("f"), stat, xattrs, MemorySegment.ofArray(data.array())))
                .getFirst();
    }

    @Test
    void onlyTheVeryFileMatches() throws Exception {
        long dir = directory("matched", 0755, 0, 0);
        List<Xattr> xattrs = List.of(new Xattr(name("user.a"), name("b")));
        run(BulkOrder.WRITE, vfs, ROOT, dir, file("f", "sound", 0644, 0, 0, xattrs));
        long ino = files.stat("/matched/f").ino();
        long version = vfs.getVersions(ino).dataVersion();

        assertThat(match(dir, ino, version, "sound", xattrs)).isEqualTo(Outcome.SAME);
        assertThat(match(dir, ino, version, "decay", xattrs)).isEqualTo(Outcome.DIFFERENT);
        assertThat(match(dir, ino, version + 1, "sound", xattrs)).isEqualTo(Outcome.DIFFERENT);
        assertThat(match(dir, ino + 1, version, "sound", xattrs)).isEqualTo(Outcome.DIFFERENT);
        assertThat(match(dir, ino, version, "sound", List.of())).isEqualTo(Outcome.DIFFERENT);
        run(BulkOrder.WRITE, vfs, ROOT, dir, link("second", "f"));
        assertThat(match(dir, ino, version, "sound", xattrs)).isEqualTo(Outcome.DIFFERENT);
    }

    @Test
    void largeFilesComeInPiecesInAnyOrder() throws Exception {
        long dir = directory("pieces", 0755, 0, 0);
        FileStat at = stat(Modes.S_IFREG, 0, 0, 8192);
        BulkEntry later = BulkEntry.of(Kind.DATA, name("f"), at, List.of(), MemorySegment.ofArray(name("end")));
        BulkEntry first =
                BulkEntry.of(Kind.DATA, name("f"), at.withSize(0), List.of(), MemorySegment.ofArray(name("start")));
        BulkEntry set = BulkEntry.of(
                Kind.SET, name("f"), stat(Modes.S_IFREG | 0644, 3, 4, 1 << 20), List.of(), MemorySegment.NULL);
        assertThat(run(BulkOrder.WRITE, vfs, ROOT, dir, later, first, set)).containsOnly(0);
        assertThat(files.stat("/pieces/f").size()).isEqualTo(1 << 20);
        assertThat(files.stat("/pieces/f").onlineBlocks()).isEqualTo(2);
        assertThat(text("/pieces/f")).startsWith("start\0").contains("\0end\0");
        assertThat(run(BulkOrder.VERIFY, vfs, ROOT, dir, later, first, set)).containsOnly(Outcome.SAME);
        BulkEntry other = BulkEntry.of(Kind.DATA, name("f"), at, List.of(), MemorySegment.ofArray(name("eNd")));
        assertThat(run(BulkOrder.VERIFY, vfs, ROOT, dir, other, file("g", "")))
                .containsExactly(Outcome.DIFFERENT, -Errno.ENOENT.number());
    }

    @Test
    void usersGetWhatTheyMayHave() throws Exception {
        long theirs = directory("theirs", 0755, 0, 0);
        vfs.mkdir(ROOT, theirs, name("secret"), 0700);
        long open = vfs.mkdir(ROOT, vfs.lookup(ROOT, theirs, name("secret")).ino(), name("open"), 0777)
                .ino();
        vfs.setattr(ROOT, open, AttributeChanges.NONE.withMode(0777));
        long own = directory("own", 0755, 1000, 1000);
        assertThat(run(
                        BulkOrder.WRITE,
                        vfs,
                        USER,
                        theirs,
                        file("f", "x"),
                        enter("d"),
                        BulkEntry.leave(),
                        enter("secret"),
                        enter("open"),
                        file("f", "x")))
                .containsExactly(
                        -Errno.EACCES.number(),
                        -Errno.EACCES.number(),
                        0,
                        // into it, but no further
                        Outcome.DIRECTORY,
                        -Errno.EACCES.number(),
                        Outcome.LEFT_OUT);
        assertThat(run(BulkOrder.WRITE, vfs, USER, own, file("f", "x", 06755, 0, 50, List.of())))
                .containsOnly(0);
        Attributes made = files.stat("/own/f");
        assertThat(List.of(made.uid(), made.gid(), made.mode() & 07777)).containsExactly(1000, 50, 02755);
        FileStat zero =
                new FileStat(Modes.S_IFCHR | 0666, 0, 0, 1 << 20 | 5, Entries.TIME, Entries.TIME, 1, 0, 0, 0, 0, 0);
        assertThat(run(
                        BulkOrder.WRITE,
                        vfs,
                        USER,
                        own,
                        BulkEntry.of(Kind.SPECIAL, name("zero"), zero, List.of(), MemorySegment.NULL)))
                .containsExactly(-Errno.EPERM.number());
        run(BulkOrder.WRITE, vfs, ROOT, 1, file("suid", "x", 04755, 0, 0, List.of()));
        assertThat(run(BulkOrder.WRITE, vfs, USER, 1, enter("own"), link("stolen", "suid")))
                .containsExactly(Outcome.DIRECTORY, -Errno.EPERM.number());
        assertThat(walk(BulkOrder.READ, vfs, USER, theirs, "", 1 << 20))
                .extracting(BulkEntry::kind)
                .containsExactly(Kind.ENTER, Kind.FAILED, Kind.LEAVE);
        assertThat(walk(BulkOrder.REMOVE, vfs, USER, 1, "theirs", 1 << 20))
                .extracting(BulkEntry::errno)
                .containsExactly(Errno.EACCES.number());
    }

    @Test
    void walksGoOnWhereTheyEnded() throws Exception {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        long dir = directory("walk", 0755, 0, 0);
        Set<String> made = new TreeSet<>();
        grow(dir, "", random, 4, made);
        for (int room : new int[] {2000, 5000, 1 << 20}) {
            StringBuilder at = new StringBuilder();
            Set<String> seen = new TreeSet<>();
            for (BulkEntry entry : walk(BulkOrder.READ, vfs, ROOT, dir, "", room)) {
                String name = new String(entry.name(), StandardCharsets.UTF_8);
                switch (entry.kind()) {
                    case ENTER -> at.append(name).append('/');
                    case LEAVE -> at.setLength(at.lastIndexOf("/", at.length() - 2) + 1);
                    default -> {
                        assertThat(entry.complete()).isTrue();
                        seen.add(at + name + "=" + text(entry));
                    }
                }
            }
            assertThat(at).as("seed %d", seed).isEmpty();
            assertThat(seen).as("seed %d", seed).isEqualTo(made);
        }
        assertThat(walk(BulkOrder.REMOVE, vfs, ROOT, 1, "walk", 1 << 20)).isEmpty();
        assertThat(files.exists("/walk")).isFalse();
    }

    private static String text(BulkEntry entry) {
        return new String(entry.data().toArray(ValueLayout.JAVA_BYTE), StandardCharsets.UTF_8);
    }

    private void grow(long dir, String at, Random random, int depth, Set<String> made) throws FsException {
        for (int i = 0; i < 8; i++) {
            if (depth > 0 && random.nextInt(3) == 0) {
                long child = vfs.mkdir(ROOT, dir, name("d" + i), 0755).ino();
                grow(child, at + "d" + i + "/", random, depth - 1, made);
            } else {
                run(BulkOrder.WRITE, vfs, ROOT, dir, file("f" + i, at + i));
                made.add(at + "f" + i + "=" + at + i);
            }
        }
    }

    @Test
    void batchesMakeTheSameDirectoryAtTheSameTime() throws Exception {
        long dir = directory("race", 0755, 0, 0);
        CyclicBarrier start = new CyclicBarrier(2);
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            List<Future<List<Integer>>> outcomes = new ArrayList<>();
            for (int thread = 0; thread < 2; thread++) {
                String mine = "f" + thread;
                outcomes.add(threads.submit(() -> {
                    List<Integer> all = new ArrayList<>();
                    for (int i = 0; i < 3000; i++) {
                        // If the other thread fails, this one must not wait for ever.
                        start.await(1, TimeUnit.MINUTES);
                        all.addAll(run(BulkOrder.WRITE, vfs, ROOT, dir, enter("d" + i), file(mine, "x")));
                    }
                    return all;
                }));
            }
            for (Future<List<Integer>> all : outcomes) {
                assertThat(all.get()).containsOnly(Outcome.MADE, Outcome.DIRECTORY, Outcome.DONE);
            }
        }
    }

    @Test
    void refusesWhatIsNoBatch() {
        MemorySegment out = MemorySegment.ofArray(new byte[1000]);
        MemorySegment cut = Entries.batch(file("cut", "short")).asSlice(0, 108);
        assertFails(Errno.EINVAL, () -> BulkOrder.WRITE.run(vfs, ROOT, 1, cut, out));
        MemorySegment lying = Entries.batch(file("lying", "x"));
        Le.put32(lying, 8, 1000);
        assertFails(Errno.EINVAL, () -> BulkOrder.WRITE.run(vfs, ROOT, 1, lying, out));
        assertFails(Errno.EINVAL, () -> run(BulkOrder.WRITE, vfs, ROOT, 1, BulkEntry.leave()));
        assertFails(Errno.ENOENT, () -> walk(BulkOrder.REMOVE, vfs, ROOT, 1, "nothing", 1 << 20));
        assertFails(Errno.EINVAL, () -> BulkOrder.READ.run(vfs, ROOT, 1, MemorySegment.ofArray(new byte[5]), out));
    }
}
