package org.scoutfs.app.mounted;

import java.io.PrintWriter;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.TreeAttributes;
import org.scoutfs.bulk.WalkReply;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveFiles.AttrX;

/**
 * Runs a command on attributes for each of its files and trees. With more than one file, rows get their path, and a
 * failure does not stop the rest.
 */
final class ManyFiles {
    static final String FILES = "Take these files or directories.";
    static final String RECURSIVE = "Take everything below the directories, too. Symbolic links in them are not"
            + " followed, and other file systems are not entered.";

    private static final int ANSWER_BYTES = 2 << 20;

    private final List<String> paths;
    private final boolean recursive;
    private final PrintWriter err;
    private long failures;
    private @Nullable FsException firstFailure;

    /** What is done for a file that was named. */
    @FunctionalInterface
    interface Step {
        void run(String path, IoctlFile file) throws FsException;
    }

    /** Gets what is in a tree. */
    @FunctionalInterface
    interface Found {
        void accept(String path, AttrX attributes) throws FsException;
    }

    ManyFiles(List<String> paths, boolean recursive, PrintWriter err) {
        this.paths = paths;
        this.recursive = recursive;
        this.err = err;
    }

    private boolean isOne() {
        return paths.size() == 1 && !recursive;
    }

    /** @throws FsException at the end, with the errno of the first failure */
    void forEach(Step step) throws FsException {
        for (String path : paths) {
            try (IoctlFile file = IoctlFile.open(path, OpenFlags.O_RDONLY | OpenFlags.O_NONBLOCK)) {
                step.run(path, file);
            } catch (FsException e) {
                if (isOne()) {
                    throw e;
                }
                String text = String.valueOf(e.getMessage());
                failed(text.contains("'" + path + "'") ? text : "'" + path + "': " + text, e);
            }
        }
        if (firstFailure != null) {
            throw new FsException(
                    firstFailure.errno(),
                    "failed for " + failures + (failures == 1 ? " name" : " names"),
                    firstFailure);
        }
    }

    private void failed(String text, FsException why) {
        err.println(text);
        failures++;
        firstFailure = firstFailure == null ? why : firstFailure;
    }

    /** Whether what is below a named file is wanted. */
    boolean isTree(IoctlFile file) throws FsException {
        return recursive && Modes.isDirectory(FileCalls.stat(file).mode());
    }

    /** Has the mount walk the tree below a named file, if that {@link #isTree}. */
    void below(String path, IoctlFile file, BulkOrder order, AttrX given, Found found) throws FsException {
        if (!isTree(file)) {
            return;
        }
        String top = path.endsWith("/") ? path : path + "/";
        MemorySegment out = Arena.ofAuto().allocate(ANSWER_BYTES);
        byte[] place = BulkOrder.start(new byte[0]).toArray(ValueLayout.JAVA_BYTE);
        while (place.length > 0) {
            MemorySegment in = Arena.ofAuto().allocateFrom(ValueLayout.JAVA_BYTE, TreeAttributes.encode(given, place));
            IoctlErrors.ask("cannot walk '" + path + "'", () -> file.bulk(order, in, out), ManyFiles::whyNoWalk);
            WalkReply.Answer answer = WalkReply.read(out);
            for (BulkEntry entry : answer.entries()) {
                String name = top + NameText.decode(TreeAttributes.rest(entry.data())) + NameText.decode(entry.name());
                if (entry.kind() == BulkEntry.Kind.FAILED) {
                    Errno errno = Errno.of(entry.errno());
                    failed("'" + name + "': " + Failures.text(errno), new FsException(errno, "", advice(errno)));
                } else {
                    found.accept(name, TreeAttributes.attributes(entry.data()));
                }
            }
            place = answer.next().toArray(ValueLayout.JAVA_BYTE);
        }
    }

    private static Advice advice(Errno errno) {
        return new Advice(errno == Errno.EPERM ? "a file under retention cannot be changed" : "");
    }

    private static String whyNoWalk(Errno errno) {
        return errno == Errno.EINVAL ? "the kernel module has no --recursive: name the files with find and xargs" : "";
    }

    /** With the path before each line, unless there is only one file. */
    Row named(String path, Row row) {
        if (isOne()) {
            return row;
        }
        return new Row() {
            @Override
            public String text() {
                StringBuilder text = new StringBuilder();
                row.text().lines().forEach(line -> text.append(path + ": " + line + "\n"));
                return text.toString();
            }

            @Override
            public void fields(FieldSink to) {
                to.text("path", path);
                row.fields(to);
            }
        };
    }
}
