package org.scoutfs.app.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.libc.NameText;

/** Copies between directories of this machine that are in no volume. */
class LocalCopyTest implements Report {
    private static final int LARGE = 3_000_001;

    @TempDir
    private Path dir;

    private final List<String> failures = new ArrayList<>();
    private Path from;
    private Path to;

    @BeforeEach
    void makeTree() throws IOException {
        from = Files.createDirectories(dir.resolve("from/a/b")).getParent().getParent();
        to = Files.createDirectory(dir.resolve("to"));
        Files.writeString(from.resolve("a/small"), "small");
        Files.createLink(from.resolve("a/b/again"), from.resolve("a/small"));
        Files.write(from.resolve("large"), new byte[LARGE]);
        Files.createSymbolicLink(from.resolve("a/link"), Path.of("../nowhere"));
        try (FileChannel hole =
                FileChannel.open(from.resolve("hole"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            hole.write(ByteBuffer.wrap(new byte[] {1}), 2_000_000);
        }
        Files.setAttribute(from.resolve("a/small"), "unix:mode", 04751);
        for (String old : List.of("a/small", "a/b", "large")) {
            Files.setLastModifiedTime(from.resolve(old), FileTime.from(Instant.ofEpochSecond(1_000_000_000, 123)));
        }
    }

    /** What the command would say. */
    private String copy(boolean verifies) throws FsException {
        try (Target target = Target.open(to.toString(), verifies, this);
                Calls calls = new Calls();
                SlowReads reads = new SlowReads(failures::add)) {
            OfflineFiles left = new OfflineFiles(OfflineFiles.Rule.WAIT, target::compare, target::kept, this);
            Calls.Found nowhere = new Calls.Found(FileStat.NONE, -1);
            try (LocalSource source = new LocalSource(new CopyTask(calls, target, nowhere, left, reads, this))) {
                source.copy(NameText.encode(from.toString()), NameText.encode("copy"));
            }
            return target.finish().text("", "to", " copied");
        }
    }

    @Test
    void keepsWhatIsInATree() throws Exception {
        assertThat(copy(true))
                .isEqualTo(
                        "'to': 5 files copied, 4.77 MiB, and 3 directories; 0 files were there already%n".formatted());
        Path copy = to.resolve("copy");
        assertThat(copy.resolve("a/b/again")).hasContent("small");
        assertThat(Files.getAttribute(copy.resolve("a/small"), "unix:nlink")).isEqualTo(2);
        assertThat(Files.getAttribute(copy.resolve("a/small"), "unix:mode")).isEqualTo(0104751);
        assertThat(Files.readSymbolicLink(copy.resolve("a/link"))).isEqualTo(Path.of("../nowhere"));
        assertThat(copy.resolve("hole")).hasSameBinaryContentAs(from.resolve("hole"));
        for (String each : List.of("a", "a/b", "a/small", "a/link", "large")) {
            assertThat(Files.getLastModifiedTime(copy.resolve(each), LinkOption.NOFOLLOW_LINKS))
                    .as(each)
                    .isEqualTo(Files.getLastModifiedTime(from.resolve(each), LinkOption.NOFOLLOW_LINKS));
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void countsEachFileOnceThatIsThereAlready() throws Exception {
        copy(false);
        for (boolean verifies : List.of(false, true)) {
            assertThat(copy(verifies)).contains(" 0 files copied", "; 5 files were there already");
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void findsWhatOnlyContentsShow() throws Exception {
        copy(false);
        for (String changed : List.of("large", "a/small")) {
            Path file = to.resolve("copy").resolve(changed);
            FileTime time = Files.getLastModifiedTime(file);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.wrap(new byte[] {7}), Files.size(file) - 1);
            }
            Files.setLastModifiedTime(file, time);
        }
        copy(false);
        assertThat(failures).isEmpty();
        copy(true);
        assertThat(failures)
                .containsExactlyInAnyOrder(
                        to + "/copy/large EIO the copy differs", to + "/copy/a/small EIO the copy differs");
    }

    @Test
    void replacesFilesButNoDirectories() throws Exception {
        copy(false);
        Path copy = to.resolve("copy");
        Files.delete(copy.resolve("large"));
        Files.createSymbolicLink(copy.resolve("large"), dir.resolve("elsewhere"));
        Files.delete(copy.resolve("a/b/again"));
        Files.delete(copy.resolve("a/b"));
        Files.writeString(copy.resolve("a/b"), "no directory");
        Files.delete(copy.resolve("hole"));
        Files.createDirectory(copy.resolve("hole"));
        copy(false);
        assertThat(Files.size(copy.resolve("large"))).isEqualTo(LARGE);
        assertThat(dir.resolve("elsewhere")).doesNotExist();
        assertThat(copy.resolve("a/b")).hasContent("no directory");
        assertThat(failures)
                .contains(copy + "/a/b ENOTDIR ", copy + "/hole EISDIR ")
                .hasSize(2);
    }

    @Test
    void saysThatAnArchiveIsCutOff() throws Exception {
        byte[] archive = TarHeaderTest.entry('0', "file", "x".repeat(600));
        try (Target target = Target.open(to.toString(), false, this);
                Calls calls = new Calls();
                SlowReads reads = new SlowReads(failures::add)) {
            OfflineFiles left = new OfflineFiles(OfflineFiles.Rule.WAIT, target::compare, target::kept, this);
            CopyTask task = new CopyTask(calls, target, new Calls.Found(FileStat.NONE, -1), left, reads, this);
            new TarSource("x.tar", new ByteArrayInputStream(archive, 0, 700), task).copy();
            new TarSource("y.tar", new ByteArrayInputStream(archive), task).copy();
            target.finish();
        }
        assertThat(failures).containsExactly("x.tar EINVAL the archive ends in the middle of a file");
        assertThat(to.resolve("file")).hasContent("x".repeat(600));
    }

    private void untar(InputStream archive) throws FsException {
        try (Target target = Target.open(to.toString(), false, this);
                Calls calls = new Calls();
                SlowReads reads = new SlowReads(failures::add)) {
            OfflineFiles left = new OfflineFiles(OfflineFiles.Rule.WAIT, target::compare, target::kept, this);
            CopyTask task = new CopyTask(calls, target, new Calls.Found(FileStat.NONE, -1), left, reads, this);
            new TarSource("x.tar", archive, task).copy();
            target.finish();
        }
    }

    @Test
    void replacesALargeFileOnlyWithAWholeOne() throws Exception {
        byte[] archive = TarHeaderTest.entry('0', "file", "x".repeat(LARGE));
        Files.writeString(to.resolve("file"), "today");

        untar(new ByteArrayInputStream(archive, 0, LARGE - 1000));
        assertThat(failures).hasSize(1);
        assertThat(Files.size(to.resolve("file"))).isEqualTo(5);
        assertThat(to.toFile().list()).containsExactly("file");

        Files.writeString(to.resolve(".file.scoutfs-part"), "of a killed command");
        untar(new ByteArrayInputStream(archive));
        assertThat(failures).hasSize(1);
        assertThat(Files.size(to.resolve("file"))).isEqualTo(LARGE);
        assertThat(to.toFile().list()).containsExactly("file");
    }

    @Test
    void hugeFileGetsItsNameWhenItIsComplete() throws Exception {
        Timespec time = new Timespec(1, 0);
        FileStat stat = new FileStat(0100600, 0, 0, 0, time, time, 1, 1L << 30, 0, 0, 0, 0);
        try (Target target = Target.open(to.toString(), false, this)) {
            Item huge = Item.bare(NameText.encode("huge"), stat, 0);
            assertThatThrownBy(() -> target.put(huge.withContents((_, _) -> {
                        throw new IOException("damaged");
                    })))
                    .hasMessage("damaged");
            target.finish();
            assertThat(to).isEmptyDirectory();

            target.put(huge.withContents((offset, bytes) -> offset == 0 ? bytes.byteSize() : 0));
            target.finish();
        }
        assertThat(to.toFile().list()).containsExactly("huge");
    }

    @Test
    void makesNoHardLinkThroughASymbolicOne() throws Exception {
        Files.createSymbolicLink(to.resolve("way"), from.resolve("a"));
        try (Target target = Target.open(to.toString(), false, this)) {
            target.link(NameText.encode("link"), FileStat.NONE, NameText.encode("way/small"));
            target.finish();
        }
        assertThat(to.resolve("link")).doesNotExist();
        assertThat(failures).containsExactly(to + "/link ENOTDIR ");
    }

    private static void run(LocalDirectory directory, BulkEntry entry) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment in = arena.allocate(entry.bytes());
            entry.write(in, 0);
            directory.run(BulkOrder.WRITE, in, arena.allocate(Outcome.BYTES));
        }
    }

    @Test
    void leavesAloneWhatTakesTheNameOfAnUnfinishedCopy() throws Exception {
        byte[] name = NameText.encode("file");
        FileStat stat = new FileStat(0100666, 0, 0, 0, new Timespec(1, 0), new Timespec(1, 0), 1, 3, 0, 0, 0, 0);
        LocalDirectory directory = new LocalDirectory(to.toString());
        try {
            run(directory, BulkEntry.of(Kind.DATA, name));
            Files.move(to.resolve("file"), to.resolve("moved"));
            Files.createLink(to.resolve("file"), from.resolve("a/small"));
            MemorySegment data = MemorySegment.ofArray(NameText.encode("new"));
            run(directory, BulkEntry.of(Kind.DATA, name, FileStat.NONE, List.of(), data));
            run(directory, BulkEntry.of(Kind.SET, name, stat, List.of(), Item.NOTHING));
        } finally {
            directory.close();
        }
        assertThat(from.resolve("a/small")).hasContent("small");
        assertThat(Files.getAttribute(from.resolve("a/small"), "unix:mode")).isEqualTo(0104751);
        assertThat(to.resolve("moved")).hasContent("new");
    }

    @Test
    void givesAttributesToTheOpenFileAndNotToALinkInItsPlace() throws Exception {
        Path file = Files.createFile(to.resolve("file"));
        try (Calls calls = new Calls()) {
            int fd = calls.pin(Calls.HERE, NameText.encode(file.toString()));
            FileStat own = calls.stat(fd).stat();
            Files.move(file, to.resolve("moved"));
            Files.createSymbolicLink(file, from.resolve("a/small"));
            Timespec time = new Timespec(1, 0);
            FileStat wanted = new FileStat(0100666, own.uid(), own.gid(), 0, time, time, 1, 0, 0, 0, 0, 0);
            new LocalAttributes(calls).apply(fd, wanted, List.of());
            Calls.close(fd);
        }
        assertThat(Files.getAttribute(from.resolve("a/small"), "unix:mode")).isEqualTo(0104751);
        assertThat(Files.getAttribute(to.resolve("moved"), "unix:mode")).isEqualTo(0100666);
    }

    @Override
    public synchronized void failed(String path, Errno errno, String more) {
        failures.add(path + " " + errno + " " + more);
    }

    @Override
    public void hopeless(String path, Errno errno) {
        failed(path, errno, "hopeless");
    }

    @Override
    public boolean isStopped() {
        return false;
    }

    @Override
    public void done(long files) {
        assertThat(files).isNotNegative();
    }
}
