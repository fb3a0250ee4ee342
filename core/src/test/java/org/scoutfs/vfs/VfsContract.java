package org.scoutfs.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fs.FsErrors.assertFails;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.libc.NameText;

/** What {@link Vfs} promises, run on each implementation. Every test has a directory of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class VfsContract {
    protected static final SimpleCredentials ROOT = SimpleCredentials.root();

    private static final int BLOCK = 1 << 16;

    private long dir;

    /** The same one for all tests of a class. */
    protected abstract Vfs vfs();

    @BeforeEach
    void makeDirectory(TestInfo test) throws FsException {
        dir = vfs().mkdir(ROOT, Vfs.ROOT_INO, name(test.getDisplayName()), 0755).ino();
    }

    protected static byte[] name(String name) {
        return NameText.encode(name);
    }

    private static String text(byte[] name) {
        return new String(name, StandardCharsets.UTF_8);
    }

    private Attributes file(String name) throws FsException {
        return vfs().mknod(ROOT, dir, name(name), Modes.S_IFREG | 0644, 0);
    }

    private Attributes directory(long parent, String name) throws FsException {
        return vfs().mkdir(ROOT, parent, name(name), 0755);
    }

    private Attributes look(long parent, String name) throws FsException {
        return vfs().lookup(ROOT, parent, name(name));
    }

    private static MemorySegment bytes(String text) {
        return MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8));
    }

    private String read(OpenFile file, long offset, int length) throws FsException {
        byte[] buffer = new byte[length];
        int n = vfs().read(file, offset, MemorySegment.ofArray(buffer));
        return new String(buffer, 0, n, StandardCharsets.UTF_8);
    }

    // ---- names

    @Test
    void looksUpNamesAndDots() throws FsException {
        Attributes made = file("f");
        assertThat(look(dir, "f").ino()).isEqualTo(made.ino());
        assertThat(look(dir, ".").ino()).isEqualTo(dir);
        assertThat(look(dir, "..").ino()).isEqualTo(Vfs.ROOT_INO);
        assertFails(Errno.ENOENT, () -> look(dir, "g"));
        assertThat(vfs().lookupOrNull(ROOT, dir, name("g"))).isNull();
        assertFails(Errno.ENOTDIR, () -> look(made.ino(), "x"));
    }

    @Test
    void refusesNamesThatAreTooLong() throws FsException {
        String longest = "n".repeat(255);
        String tooLong = "n".repeat(256);
        long ino = file(longest).ino();
        assertThat(look(dir, longest).ino()).isEqualTo(ino);
        assertFails(Errno.ENAMETOOLONG, () -> look(dir, tooLong));
        assertFails(Errno.ENAMETOOLONG, () -> file(tooLong));
        assertFails(Errno.ENAMETOOLONG, () -> directory(dir, tooLong));
        assertFails(Errno.ENAMETOOLONG, () -> vfs().link(ROOT, ino, dir, name(tooLong)));
        assertFails(Errno.ENAMETOOLONG, () -> vfs().rename(ROOT, dir, name(longest), dir, name(tooLong), 0));
    }

    @Test
    void makesWhatIsAskedForOnce() throws FsException {
        Attributes file = vfs().mknod(ROOT, dir, name("f"), Modes.S_IFREG | 0666, 0);
        assertThat(file.mode()).isEqualTo(Modes.S_IFREG | 0644);
        assertThat(file.nlink()).isEqualTo(1);
        assertThat(file.size()).isZero();
        Attributes device = vfs().mknod(ROOT, dir, name("d"), Modes.S_IFCHR | 0600, 5 << 20 | 7);
        assertThat(device.rdev()).isEqualTo(5 << 20 | 7);
        assertFails(Errno.EEXIST, () -> file("f"));
        assertFails(Errno.EEXIST, () -> directory(dir, "f"));
        assertFails(Errno.EEXIST, () -> vfs().symlink(ROOT, dir, name("f"), name("x")));
        assertFails(Errno.EEXIST, () -> vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR));
        assertFails(Errno.EEXIST, () -> vfs().link(ROOT, device.ino(), dir, name("f")));
        assertFails(Errno.ENOTDIR, () -> directory(file.ino(), "x"));
    }

    @Test
    void newEntriesOfSetgidDirectoriesHaveTheirGroup() throws FsException {
        vfs().setattr(ROOT, dir, AttributeChanges.NONE.withOwner(null, 77));
        vfs().setattr(ROOT, dir, AttributeChanges.NONE.withMode(Modes.S_ISGID | 0755));
        assertThat(file("f").gid()).isEqualTo(77);
        Attributes below = directory(dir, "d");
        assertThat(below.gid()).isEqualTo(77);
        assertThat(below.mode() & Modes.S_ISGID).isEqualTo(Modes.S_ISGID);
    }

    @Test
    void countsLinks() throws FsException {
        Attributes file = file("a");
        Attributes linked = vfs().link(ROOT, file.ino(), dir, name("b"));
        assertThat(linked.ino()).isEqualTo(file.ino());
        assertThat(linked.nlink()).isEqualTo(2);
        vfs().unlink(ROOT, dir, name("a"));
        assertThat(vfs().getattr(file.ino()).nlink()).isEqualTo(1);
        assertFails(Errno.EPERM, () -> vfs().link(ROOT, dir, dir, name("self")));

        assertThat(vfs().getattr(dir).nlink()).isEqualTo(2);
        long below = directory(dir, "d").ino();
        assertThat(vfs().getattr(dir).nlink()).isEqualTo(3);
        assertThat(vfs().getattr(below).nlink()).isEqualTo(2);
        vfs().rmdir(ROOT, dir, name("d"));
        assertThat(vfs().getattr(dir).nlink()).isEqualTo(2);
    }

    @Test
    void removesOnlyWhatMayGo() throws FsException {
        file("f");
        long below = directory(dir, "d").ino();
        vfs().mknod(ROOT, below, name("x"), Modes.S_IFREG | 0600, 0);
        assertFails(Errno.EISDIR, () -> vfs().unlink(ROOT, dir, name("d")));
        assertFails(Errno.ENOTDIR, () -> vfs().rmdir(ROOT, dir, name("f")));
        assertFails(Errno.ENOTEMPTY, () -> vfs().rmdir(ROOT, dir, name("d")));
        assertFails(Errno.ENOENT, () -> vfs().unlink(ROOT, dir, name("g")));
        assertFails(Errno.ENOENT, () -> vfs().rmdir(ROOT, dir, name("g")));
        vfs().unlink(ROOT, below, name("x"));
        vfs().rmdir(ROOT, dir, name("d"));
        assertFails(Errno.ENOENT, () -> look(dir, "d"));
        assertFails(Errno.ENOENT, () -> vfs().mknod(ROOT, below, name("y"), Modes.S_IFREG | 0600, 0));
    }

    @Test
    void unlinkedFileLivesAsLongAsItIsUsed() throws FsException {
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR);
        long ino = made.attributes().ino();
        vfs().write(made.file(), 0, bytes("still here"), false);
        vfs().unlink(ROOT, dir, name("f"));
        vfs().forget(ino, 1);
        assertThat(vfs().getattr(ino).nlink()).isZero();
        assertThat(read(made.file(), 0, 100)).isEqualTo("still here");
        vfs().release(made.file());
        assertFails(Errno.ENOENT, () -> vfs().getattr(ino));
    }

    @Test
    void unnamedFileMayBeGivenAName() throws FsException {
        Vfs.Created made = vfs().tmpfile(ROOT, dir, 0600, Modes.O_RDWR);
        assertThat(made.attributes().nlink()).isZero();
        assertThat(vfs().link(ROOT, made.attributes().ino(), dir, name("now")).nlink())
                .isEqualTo(1);
        vfs().release(made.file());

        Vfs.Created exclusive = vfs().tmpfile(ROOT, dir, 0600, Modes.O_RDWR | Modes.O_EXCL);
        assertFails(Errno.ENOENT, () -> vfs().link(ROOT, exclusive.attributes().ino(), dir, name("never")));
        vfs().release(exclusive.file());
    }

    @Test
    void symlinksHoldTheirTarget() throws FsException {
        Attributes link = vfs().symlink(ROOT, dir, name("s"), name("to/somewhere"));
        assertThat(link.mode()).isEqualTo(Modes.S_IFLNK | 0777);
        assertThat(vfs().readlink(ROOT, link.ino())).isEqualTo(name("to/somewhere"));
        assertFails(Errno.EINVAL, () -> vfs().readlink(ROOT, dir));
    }

    // ---- renames

    @Test
    void renameReplacesWhatIsOfItsKind() throws FsException {
        long a = file("a").ino();
        long b = file("b").ino();
        assertThat(vfs().rename(ROOT, dir, name("a"), dir, name("b"), 0)).isZero();
        assertThat(look(dir, "b").ino()).isEqualTo(a);
        assertThat(vfs().getattr(b).nlink()).isZero();
        assertFails(Errno.ENOENT, () -> look(dir, "a"));
        assertFails(Errno.ENOENT, () -> vfs().rename(ROOT, dir, name("a"), dir, name("c"), 0));

        long d = directory(dir, "d").ino();
        directory(dir, "empty");
        long full = directory(dir, "full").ino();
        directory(full, "x");
        assertFails(Errno.EISDIR, () -> vfs().rename(ROOT, dir, name("b"), dir, name("d"), 0));
        assertFails(Errno.ENOTDIR, () -> vfs().rename(ROOT, dir, name("d"), dir, name("b"), 0));
        assertFails(Errno.ENOTEMPTY, () -> vfs().rename(ROOT, dir, name("d"), dir, name("full"), 0));
        assertThat(vfs().rename(ROOT, dir, name("d"), dir, name("empty"), 0)).isEqualTo(d);
        assertThat(look(dir, "empty").ino()).isEqualTo(d);
        assertThat(vfs().getattr(dir).nlink()).isEqualTo(4);
    }

    @Test
    void renameOfTwoNamesOfOneFileDoesNothing() throws FsException {
        long ino = file("a").ino();
        vfs().link(ROOT, ino, dir, name("b"));
        assertThat(vfs().rename(ROOT, dir, name("a"), dir, name("b"), 0)).isZero();
        assertThat(look(dir, "a").ino()).isEqualTo(ino);
        assertThat(look(dir, "b").nlink()).isEqualTo(2);
    }

    @Test
    void renameObeysItsFlags() throws FsException {
        long a = file("a").ino();
        file("b");
        assertFails(Errno.EEXIST, () -> vfs().rename(ROOT, dir, name("a"), dir, name("b"), Vfs.RENAME_NOREPLACE));
        assertFails(Errno.EINVAL, () -> vfs().rename(ROOT, dir, name("a"), dir, name("b"), 2));
        assertFails(Errno.EINVAL, () -> vfs().rename(ROOT, dir, name("a"), dir, name("c"), 4));
        vfs().rename(ROOT, dir, name("a"), dir, name("c"), Vfs.RENAME_NOREPLACE);
        assertThat(look(dir, "c").ino()).isEqualTo(a);
    }

    @Test
    void movedDirectoryHasAnotherParent() throws FsException {
        long from = directory(dir, "from").ino();
        long to = directory(dir, "to").ino();
        long moved = directory(from, "d").ino();
        assertThat(vfs().rename(ROOT, from, name("d"), to, name("e"), 0)).isEqualTo(moved);
        assertThat(look(moved, "..").ino()).isEqualTo(to);
        assertThat(vfs().getattr(from).nlink()).isEqualTo(2);
        assertThat(vfs().getattr(to).nlink()).isEqualTo(3);
        assertFails(Errno.EINVAL, () -> vfs().rename(ROOT, dir, name("to"), moved, name("below"), 0));
    }

    // ---- listings

    private List<String> list(OpenFile open, long from, int most, List<Long> offsets) throws FsException {
        List<String> names = new ArrayList<>();
        vfs().readdir(open, from, false, (name, ino, mode, next, attributes) -> {
            if (names.size() == most) {
                return false;
            }
            names.add(text(name));
            offsets.add(next);
            return true;
        });
        return names;
    }

    @Test
    void listsEachNameOnceHoweverFewFit() throws FsException {
        Set<String> expected = new HashSet<>(Set.of(".", ".."));
        for (int i = 0; i < 50; i++) {
            file("f" + i);
            expected.add("f" + i);
        }
        OpenFile open = vfs().open(ROOT, dir, 0);
        for (int most : new int[] {1, 7, 100}) {
            List<String> all = new ArrayList<>();
            List<Long> offsets = new ArrayList<>(List.of(0L));
            for (List<String> some = list(open, 0, most, offsets);
                    !some.isEmpty();
                    some = list(open, offsets.getLast(), most, offsets)) {
                all.addAll(some);
            }
            assertThat(all).startsWith(".", "..").doesNotHaveDuplicates().hasSameElementsAs(expected);
        }
        vfs().release(open);
    }

    @Test
    void listingGoesOnBehindARemovedName() throws FsException {
        for (int i = 0; i < 10; i++) {
            file("f" + i);
        }
        OpenFile open = vfs().open(ROOT, dir, 0);
        List<Long> offsets = new ArrayList<>();
        List<String> seen = list(open, 0, 6, offsets);
        vfs().unlink(ROOT, dir, name(seen.getLast()));
        seen.addAll(list(open, offsets.getLast(), 100, offsets));
        assertThat(seen).hasSize(12).doesNotHaveDuplicates();
        vfs().release(open);
    }

    @Test
    void listingWithAttributesCountsLookups() throws FsException {
        long ino = file("f").ino();
        vfs().forget(ino, 1);
        OpenFile open = vfs().open(ROOT, dir, 0);
        List<Attributes> found = new ArrayList<>();
        vfs().readdir(open, 0, true, (name, entry, mode, next, attributes) -> {
            if (entry == ino) {
                assertThat(mode).isEqualTo(Modes.S_IFREG);
                found.add(attributes);
            }
            return true;
        });
        assertThat(found).singleElement().satisfies(one -> assertThat(one.ino()).isEqualTo(ino));
        vfs().unlink(ROOT, dir, name("f"));
        assertThat(vfs().getattr(ino).nlink()).isZero();
        vfs().forget(ino, 1);
        assertFails(Errno.ENOENT, () -> vfs().getattr(ino));
        vfs().release(open);
    }

    // ---- contents

    @Test
    void readsWhatWasWrittenUpToTheEnd() throws FsException {
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR);
        OpenFile file = made.file();
        assertThat(vfs().write(file, 3, bytes("hello"), false)).isEqualTo(5);
        assertThat(read(file, 0, 100)).isEqualTo("\0\0\0hello");
        assertThat(read(file, 6, 100)).isEqualTo("lo");
        assertThat(read(file, 8, 100)).isEmpty();
        assertThat(read(file, 1L << 40, 100)).isEmpty();
        assertThat(vfs().write(file, 20, bytes(""), false)).isZero();
        assertThat(vfs().getattr(file.ino()).size()).isEqualTo(8);

        OpenFile appending = vfs().open(ROOT, file.ino(), Modes.O_WRONLY | Modes.O_APPEND);
        vfs().write(appending, 0, bytes("!"), false);
        assertThat(read(file, 0, 100)).isEqualTo("\0\0\0hello!");
        vfs().release(appending);
        vfs().release(vfs().open(ROOT, file.ino(), Modes.O_WRONLY | Modes.O_TRUNC));
        assertThat(vfs().getattr(file.ino()).size()).isZero();
        vfs().release(file);
    }

    @Test
    void truncationLeavesZeros() throws FsException {
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR);
        OpenFile file = made.file();
        vfs().write(file, 0, bytes("hello"), false);
        vfs().setattr(ROOT, file.ino(), AttributeChanges.NONE.withSize(2));
        assertThat(vfs().setattr(ROOT, file.ino(), AttributeChanges.NONE.withSize(6))
                        .size())
                .isEqualTo(6);
        assertThat(read(file, 0, 100)).isEqualTo("he\0\0\0\0");
        assertFails(Errno.EISDIR, () -> vfs().setattr(ROOT, dir, AttributeChanges.NONE.withSize(0)));
        vfs().release(file);
    }

    @Test
    void findsDataAndHoles() throws FsException {
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR);
        OpenFile file = made.file();
        byte[] block = new byte[BLOCK];
        Arrays.fill(block, (byte) 1);
        vfs().write(file, BLOCK, MemorySegment.ofArray(block), false);
        vfs().write(file, 3L * BLOCK, MemorySegment.ofArray(block), false);
        assertThat(vfs().seek(file, 0, Vfs.SEEK_HOLE)).isZero();
        assertThat(vfs().seek(file, 0, Vfs.SEEK_DATA)).isEqualTo(BLOCK);
        assertThat(vfs().seek(file, BLOCK + 5, Vfs.SEEK_DATA)).isEqualTo(BLOCK + 5);
        assertThat(vfs().seek(file, BLOCK + 5, Vfs.SEEK_HOLE)).isEqualTo(2 * BLOCK);
        assertThat(vfs().seek(file, 3L * BLOCK, Vfs.SEEK_HOLE)).isEqualTo(4 * BLOCK);
        assertFails(Errno.ENXIO, () -> vfs().seek(file, 4L * BLOCK, Vfs.SEEK_DATA));
        assertFails(Errno.ENXIO, () -> vfs().seek(file, 4L * BLOCK, Vfs.SEEK_HOLE));
        vfs().setattr(ROOT, file.ino(), AttributeChanges.NONE.withSize(6L * BLOCK));
        assertFails(Errno.ENXIO, () -> vfs().seek(file, 4L * BLOCK, Vfs.SEEK_DATA));
        assertThat(vfs().getattr(file.ino()).blocks()).isEqualTo(2 * BLOCK / 512);
        vfs().release(file);
    }

    @Test
    void preallocationGrowsTheFileUnlessToldNotTo() throws FsException {
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR);
        OpenFile file = made.file();
        vfs().write(file, 0, bytes("hello"), false);
        vfs().fallocate(file, Vfs.FALLOC_KEEP_SIZE, 0, 2L * BLOCK);
        assertThat(vfs().getattr(file.ino()).size()).isEqualTo(5);
        vfs().fallocate(file, 0, 0, BLOCK);
        assertThat(vfs().getattr(file.ino()).size()).isEqualTo(BLOCK);
        assertThat(read(file, 0, 7)).isEqualTo("hello\0\0");
        assertFails(Errno.EOPNOTSUPP, () -> vfs().fallocate(file, 2, 0, BLOCK));
        vfs().release(file);
    }

    // ---- attributes

    @Test
    void changesMoveTheTimesTheyShould() throws FsException {
        Timespec old = new Timespec(1000, 5);
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR);
        long ino = made.attributes().ino();
        Attributes set = vfs().setattr(ROOT, ino, AttributeChanges.NONE.withTimes(old, old));
        assertThat(set.atime()).isEqualTo(old);
        assertThat(set.mtime()).isEqualTo(old);
        assertThat(set.ctime()).isGreaterThan(old);

        Attributes changed = vfs().setattr(ROOT, ino, AttributeChanges.NONE.withMode(0600));
        assertThat(changed.mode()).isEqualTo(Modes.S_IFREG | 0600);
        assertThat(changed.mtime()).isEqualTo(old);
        vfs().write(made.file(), 0, bytes("x"), false);
        assertThat(vfs().getattr(ino).mtime()).isGreaterThan(old);
        vfs().release(made.file());

        for (String change : List.of("make", "rename", "remove")) {
            vfs().setattr(ROOT, dir, AttributeChanges.NONE.withTimes(old, old));
            switch (change) {
                case "make" -> file("g");
                case "rename" -> vfs().rename(ROOT, dir, name("g"), dir, name("h"), 0);
                default -> vfs().unlink(ROOT, dir, name("h"));
            }
            assertThat(vfs().getattr(dir).mtime()).as(change).isGreaterThan(old);
        }
    }

    @Test
    void writesOfOthersClearSetIdBits() throws FsException {
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR);
        long ino = made.attributes().ino();
        vfs().setattr(ROOT, ino, AttributeChanges.NONE.withMode(06755));
        vfs().write(made.file(), 0, bytes("x"), false);
        assertThat(vfs().getattr(ino).mode() & Modes.PERMISSIONS).isEqualTo(06755);
        vfs().write(made.file(), 0, bytes("x"), true);
        assertThat(vfs().getattr(ino).mode() & Modes.PERMISSIONS).isEqualTo(0755);
        vfs().release(made.file());
    }

    @Test
    void extendedAttributesObeyTheirFlags() throws FsException {
        long ino = file("f").ino();
        assertFails(Errno.ENODATA, () -> vfs().getxattr(ROOT, ino, name("user.a")));
        assertFails(Errno.ENODATA, () -> vfs().removexattr(ROOT, ino, name("user.a")));
        assertFails(
                Errno.ENODATA, () -> vfs().setxattr(ROOT, ino, name("user.a"), name("1"), Vfs.XATTR_REPLACE, false));
        vfs().setxattr(ROOT, ino, name("user.a"), name("1"), Vfs.XATTR_CREATE, false);
        assertFails(Errno.EEXIST, () -> vfs().setxattr(ROOT, ino, name("user.a"), name("2"), Vfs.XATTR_CREATE, false));
        assertThat(vfs().getxattr(ROOT, ino, name("user.a"))).isEqualTo(name("1"));
        vfs().setxattr(ROOT, ino, name("user.a"), name("2"), Vfs.XATTR_REPLACE, false);
        vfs().setxattr(ROOT, ino, name("user.b"), new byte[0], 0, false);
        assertThat(vfs().getxattr(ROOT, ino, name("user.a"))).isEqualTo(name("2"));
        assertThat(vfs().getxattr(ROOT, ino, name("user.b"))).isEmpty();
        assertThat(vfs().listxattr(ROOT, ino))
                .extracting(VfsContract::text)
                .containsExactlyInAnyOrder("user.a", "user.b");
        vfs().removexattr(ROOT, ino, name("user.a"));
        assertThat(vfs().listxattr(ROOT, ino)).extracting(VfsContract::text).containsExactly("user.b");
    }

    /** Times are those of the last tick of a clock; returns when there was one since. */
    private void awaitTick(Timespec last) throws FsException {
        Attributes changed;
        do {
            changed = vfs().setattr(ROOT, dir, AttributeChanges.NONE.withMode(0755));
        } while (changed.ctime().compareTo(last) <= 0);
    }

    @Test
    void everyChangeOfAnInodeMovesItsChangeTime() throws FsException {
        Timespec before = file("f").ctime();
        long ino = look(dir, "f").ino();
        for (String change : List.of("xattr", "no xattr", "link", "rename", "unlink", "owner", "size")) {
            awaitTick(before);
            switch (change) {
                case "xattr" -> vfs().setxattr(ROOT, ino, name("user.a"), name("1"), 0, false);
                case "no xattr" -> vfs().removexattr(ROOT, ino, name("user.a"));
                case "link" -> vfs().link(ROOT, ino, dir, name("g"));
                case "rename" -> vfs().rename(ROOT, dir, name("g"), dir, name("h"), 0);
                case "unlink" -> vfs().unlink(ROOT, dir, name("h"));
                case "owner" -> vfs().setattr(ROOT, ino, AttributeChanges.NONE.withOwner(5, 6));
                default -> vfs().setattr(ROOT, ino, AttributeChanges.NONE.withSize(9));
            }
            Timespec after = vfs().getattr(ino).ctime();
            assertThat(after).as(change).isGreaterThan(before);
            if (change.equals("size")) {
                // The clock may tick between the truncation and the rest of the call.
                assertThat(vfs().getattr(ino).mtime()).isGreaterThan(before).isLessThanOrEqualTo(after);
            }
            before = after;
        }
    }

    @Test
    void sizesOfDirectoriesAndSymlinksAreThoseOfTheirNames() throws FsException {
        file("abc");
        file("de");
        assertThat(vfs().getattr(dir).size()).isEqualTo(5);
        vfs().rename(ROOT, dir, name("de"), dir, name("longer"), 0);
        assertThat(vfs().getattr(dir).size()).isEqualTo(9);
        vfs().unlink(ROOT, dir, name("abc"));
        assertThat(vfs().getattr(dir).size()).isEqualTo(6);
        assertThat(vfs().symlink(ROOT, dir, name("s"), name("target")).size()).isEqualTo(6);
    }

    @Test
    void whatIsGoneOrOfAnotherKindIsRefused() throws FsException {
        long gone = file("f").ino();
        vfs().unlink(ROOT, dir, name("f"));
        vfs().forget(gone, 1);
        assertFails(Errno.ENOENT, () -> vfs().open(ROOT, gone, 0));
        assertFails(Errno.ENOENT, () -> vfs().setattr(ROOT, gone, AttributeChanges.NONE.withMode(0600)));
        assertFails(Errno.ENOENT, () -> vfs().getxattr(ROOT, gone, name("user.a")));
        assertFails(Errno.ENOENT, () -> vfs().link(ROOT, gone, dir, name("g")));

        OpenFile open = vfs().open(ROOT, dir, 0);
        assertFails(Errno.EISDIR, () -> vfs().read(open, 0, MemorySegment.ofArray(new byte[10])));
        vfs().release(open);
        OpenFile file = vfs().open(ROOT, file("g").ino(), 0);
        assertFails(Errno.ENOTDIR, () -> vfs().readdir(file, 0, false, (name, ino, mode, next, attributes) -> true));
        vfs().release(file);
    }

    @Test
    void whatComesFromAMappingStaysWithinTheFile() throws FsException {
        Vfs.Created made = vfs().create(ROOT, dir, name("f"), 0644, Modes.O_RDWR | Modes.O_APPEND);
        OpenFile file = made.file();
        vfs().write(file, 0, bytes("hello"), false);
        vfs().setattr(ROOT, file.ino(), AttributeChanges.NONE.withMode(06755));
        assertThat(vfs().writeMapped(file, 3, bytes("p me"))).isEqualTo(4);
        assertThat(read(file, 0, 100)).isEqualTo("help ");
        assertThat(vfs().writeMapped(file, 50, bytes("beyond"))).isEqualTo(6);
        assertThat(vfs().getattr(file.ino()).size()).isEqualTo(5);
        assertThat(vfs().getattr(file.ino()).mode() & Modes.PERMISSIONS).isEqualTo(06755);
        vfs().release(file);
    }
}
