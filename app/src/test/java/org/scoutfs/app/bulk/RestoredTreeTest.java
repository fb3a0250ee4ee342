package org.scoutfs.app.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;
import picocli.CommandLine;

/** {@code archive undelete} and {@code rollback} among the files of today. */
class RestoredTreeTest {
    private static final long TOP = 1;
    private static final long TEXT = 2;
    private static final long LINKED = 3;
    private static final long SYMLINK = 4;
    private static final long EMPTY_DIRECTORY = 5;
    private static final int SIZE = 3_000_000;

    @TempDir
    private Path into;

    private final Map<Long, CatalogInode> inodes = new HashMap<>();
    private final Map<String, Long> names =
            new TreeMap<>(Map.of("text", TEXT, "a", LINKED, "b", LINKED, "link", SYMLINK, "sub", EMPTY_DIRECTORY));
    private Path top;
    private String output = "";
    private boolean outdated;
    private Step beforeLastRead = () -> {};

    private interface Step {
        void run() throws IOException;
    }

    @BeforeEach
    void makeState() throws IOException {
        top = into.resolve("top");
        add(TOP, 040755, 2, 0, null);
        add(TEXT, 0100644, 1, SIZE, null);
        add(LINKED, 0100640, 2, 3, null);
        add(SYMLINK, 0120777, 1, 4, NameText.encode("text"));
        add(EMPTY_DIRECTORY, 040750, 2, 0, null);
    }

    private void add(long ino, int mode, int links, long size, byte @Nullable [] target) throws IOException {
        int uid = (Integer) Files.getAttribute(into, "unix:uid");
        int gid = (Integer) Files.getAttribute(into, "unix:gid");
        Timespec time = new Timespec(1_000_000_000, 0);
        InodeItem item = new InodeItem();
        item.setMode(mode);
        item.setUid(uid);
        item.setGid(gid);
        item.setAtime(time);
        item.setMtime(time);
        item.setNlink(links);
        item.setSize(size);
        inodes.put(ino, new CatalogInode(item, List.of(), target, null));
    }

    private int restore(String... options) {
        return run(false, null, options);
    }

    private int rollBack(@Nullable Path aside) {
        return run(true, aside == null ? null : aside.toString());
    }

    private int run(boolean force, @Nullable String aside, String... options) {
        Destination to = new Destination(into.toString(), NameText.encode("top"), List.of(new Name("top", TOP)));
        RestoringCommand command = new RestoringCommand() {
            @Override
            protected void restoreAll() throws FsException {
                restore(to, new RestoreMode(force, true, false, aside, 0), new AdjustableClock());
            }
        };
        StringWriter text = new StringWriter();
        int code = new CommandLine(command)
                .setOut(new PrintWriter(text))
                .setErr(new PrintWriter(text))
                .execute(options);
        output = text.toString();
        return code;
    }

    private int mode(String name) throws IOException {
        return (Integer) Files.getAttribute(top.resolve(name), "unix:mode", LinkOption.NOFOLLOW_LINKS);
    }

    @Test
    void secondRunIsClean() throws IOException {
        assertThat(restore()).as(output).isZero();
        assertThat(top.resolve("text")).hasSize(SIZE);
        assertThat(Files.isSameFile(top.resolve("a"), top.resolve("b"))).isTrue();
        assertThat(Files.getLastModifiedTime(top).toMillis()).isEqualTo(1_000_000_000_000L);

        assertThat(restore()).isZero();
        assertThat(output).contains(" 0 files, ", "4 files were there already").doesNotContain("kept");
    }

    private void changeAll() throws IOException {
        restore();
        Files.writeString(top.resolve("text"), "today");
        Files.writeString(top.resolve("a"), "newer");
        Files.delete(top.resolve("b"));
        Files.delete(top.resolve("link"));
        Files.createSymbolicLink(top.resolve("link"), Path.of("a"));
        Files.setAttribute(top.resolve("sub"), "unix:mode", 0700);
    }

    @Test
    void keepsAndNamesWhatDiffers() throws IOException {
        changeAll();

        assertThat(restore()).isEqualTo(RestoringCommand.KEPT);
        for (String name : List.of("text", "a", "link", "sub")) {
            assertThat(output).contains("kept '" + top.resolve(name) + "': ");
        }
        assertThat(top.resolve("text")).hasContent("today");
        assertThat(top.resolve("link")).hasContent("newer");
        assertThat(top.resolve("b")).as("no link to the newer file").hasContent("ooo");
        assertThat(mode("sub")).isEqualTo(040700);

        assertThat(restore("--json")).isEqualTo(RestoringCommand.KEPT);
        assertThat(output)
                .contains("{\"path\":\"" + top + "/text\",\"result\":\"kept\",\"reason\":\"contents\"}", "\"kept\":4");
    }

    @Test
    void aRollbackNamesWhatItOverwrites() throws IOException {
        changeAll();

        assertThat(rollBack(null)).as(output).isZero();
        assertThat(output).contains("restored '" + top + "/text': it differs").doesNotContain(top + "/b'");
    }

    @Test
    void laterNamesAreNotMovedAmongRestoredOnes() throws IOException {
        restore();
        Files.createFile(top.resolve("later"));

        for (Path restored : List.of(top, top.resolve("sub"))) {
            assertThat(rollBack(restored)).isEqualTo(1);
            assertThat(output).contains("which is restored too");
        }
        Path aside = Files.createDirectory(top.resolve("sub/aside"));
        assertThat(rollBack(aside)).as(output).isZero();
        assertThat(aside.resolve("top/later")).exists();
    }

    @Test
    void keepsPermissionsOfAnUnchangedFile() throws IOException {
        restore();
        Files.setAttribute(top.resolve("text"), "unix:mode", 0600);

        assertThat(restore()).isEqualTo(RestoringCommand.KEPT);
        assertThat(mode("text")).isEqualTo(0100600);
    }

    @Test
    void forceReplaces() throws IOException {
        changeAll();
        Path otherName = Files.createLink(into.resolve("other"), top.resolve("text"));

        assertThat(rollBack(null)).as(output).isZero();
        assertThat(top.resolve("link")).hasSize(SIZE);
        assertThat(otherName).hasContent("today");
        assertThat(Files.isSameFile(top.resolve("a"), top.resolve("b"))).isTrue();
        assertThat(mode("sub")).isEqualTo(040750);
        assertThat(top.toFile().list()).containsExactlyInAnyOrderElementsOf(names.keySet());
        assertThat(restore()).isZero();
    }

    @Test
    void directoriesAndFilesNeverReplaceEachOther() throws IOException {
        Files.createDirectories(top.resolve("text/work"));
        Files.setAttribute(top, "unix:mode", 0755);
        Files.createSymbolicLink(top.resolve("sub"), top.resolve("text"));
        int before = mode("text");

        assertThat(restore()).isEqualTo(RestoringCommand.KEPT);
        assertThat(output).contains("kept 2 names");
        assertThat(rollBack(null)).isEqualTo(1);
        assertThat(top.resolve("text/work")).isDirectory();
        assertThat(top.resolve("sub")).isSymbolicLink();
        assertThat(mode("text")).isEqualTo(before);
    }

    @Test
    void failedReadLeavesTheNewerFile() throws IOException {
        changeAll();
        beforeLastRead = () -> {
            // what a kill would leave
            assertThat(top.resolve("text")).hasContent("today");
            throw new IOException("damaged");
        };

        assertThat(rollBack(null)).isEqualTo(1);
        assertThat(output).contains("damaged");
        assertThat(top.resolve("text")).hasContent("today");
        assertThat(top.toFile().list()).containsExactlyInAnyOrderElementsOf(names.keySet());
    }

    @Test
    void failedReadLeavesNothingThatTheNextRunKeeps() {
        beforeLastRead = () -> {
            assertThat(mode("")).isEqualTo(040755);
            throw new IOException("damaged");
        };
        assertThat(restore()).isEqualTo(1);
        assertThat(top.resolve("text")).doesNotExist();

        beforeLastRead = () -> {};
        assertThat(restore()).as(output).isZero();
    }

    @Test
    void keepsAFileThatIsMadeMeanwhile() {
        beforeLastRead = () -> Files.writeString(top.resolve("text"), "today");

        assertThat(restore()).isEqualTo(1);
        assertThat(top.resolve("text")).hasContent("today");
    }

    @Test
    void earlierVersionReplacesNothing() throws IOException {
        outdated = true;
        assertThat(restore()).isZero();
        assertThat(output).contains("text': the store has only an earlier version");
        Files.writeString(top.resolve("text"), "today");

        assertThat(rollBack(null)).isEqualTo(1);
        assertThat(top.resolve("text")).hasContent("today");
    }

    private final class Name implements EarlierFile, EarlierFile.Bytes {
        private final String name;
        private final long ino;

        Name(String name, long ino) {
            this.name = name;
            this.ino = ino;
        }

        @Override
        public byte[] name() {
            return NameText.encode(name);
        }

        @Override
        public Listed listed() {
            return new Listed(ino, Objects.requireNonNull(inodes.get(ino)), PathHistory.Stored.ARCHIVED);
        }

        @Override
        public Version version() {
            Outcome outcome = outdated && ino == TEXT ? Outcome.EARLIER_VERSION : Outcome.EXACT;
            return new Version(ino, listed().inode(), outcome, List.of(), () -> this);
        }

        @Override
        public Names names(@Nullable BiPredicate<byte[], Long> wanted) {
            Iterator<String> left = ino == TOP ? names.keySet().iterator() : Collections.emptyIterator();
            return () -> {
                String next = left.hasNext() ? left.next() : null;
                return next == null ? null : new Name(next, names.getOrDefault(next, 0L));
            };
        }

        @Override
        public long nextData(long offset) {
            return offset;
        }

        @Override
        public long read(long offset, MemorySegment to) throws IOException {
            if (offset + to.byteSize() == SIZE) {
                beforeLastRead.run();
            }
            return to.fill((byte) 'o').byteSize();
        }
    }
}
