package org.scoutfs.app.archive;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.WalkReply;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * Visits the regular files below a directory of a volume, fetching thousands with each call to the mount. Each instance
 * does one walk. Not thread-safe.
 */
final class SurveyedFiles {
    private static final long ANSWER_BYTES = 1 << 20;

    private final FilesCommand.Action action;
    private final Consumer<String> problems;
    /** The paths of the directories that the walk is in, the innermost first. */
    private final Deque<String> directories = new ArrayDeque<>();

    SurveyedFiles(FilesCommand.Action action, Consumer<String> problems) {
        this.action = action;
        this.problems = problems;
    }

    /**
     * Visits the files below a directory.
     *
     * @return false if nothing was visited, and the caller must walk the tree with {@link ListedFiles}
     */
    boolean walk(Path top) throws FsException, IOException, InterruptedException {
        IoctlFile directory;
        try {
            if (hasMountsBelow(top.toRealPath())) {
                return false;
            }
            directory = IoctlFile.open(NameText.of(top), OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY);
        } catch (FsException | IOException e) {
            return false;
        }
        directories.push(NameText.of(top));
        try (directory;
                Arena arena = Arena.ofConfined()) {
            return walk(directory, arena.allocate(ANSWER_BYTES));
        }
    }

    /**
     * Returns whether anything is mounted below a directory. The mount's bulk listing would silently skip such mounts.
     */
    private static boolean hasMountsBelow(Path top) throws IOException {
        return MountTable.read().entries().stream()
                .anyMatch(mount ->
                        mount.directory().startsWith(top) && !mount.directory().equals(top));
    }

    private boolean walk(IoctlFile directory, MemorySegment out) throws FsException, IOException, InterruptedException {
        MemorySegment position = BulkOrder.start(new byte[0]);
        for (boolean first = true; position.byteSize() > 0; first = false) {
            try (Arena arena = Arena.ofConfined()) {
                directory.bulk(
                        BulkOrder.SURVEY, arena.allocate(position.byteSize()).copyFrom(position), out);
            } catch (FsException e) {
                if (!first) {
                    cannotList(directories.getLast(), e.errno());
                }
                return !first;
            }
            WalkReply.Answer answer = WalkReply.read(out);
            for (BulkEntry entry : answer.entries()) {
                visit(entry);
            }
            position = answer.next();
        }
        return true;
    }

    private void visit(BulkEntry entry) throws FsException, IOException, InterruptedException {
        switch (entry.kind()) {
            case ENTER -> directories.push(path(entry));
            case LEAVE -> directories.pop();
            case FILE -> action.on(NameText.path(path(entry)), entry.stat().ino());
            case FAILED -> cannotList(path(entry), Errno.of(entry.errno()));
            default -> {}
        }
    }

    private String path(BulkEntry entry) {
        String directory = directories.element();
        return entry.name().length == 0
                ? directory
                : directory + (directory.endsWith("/") ? "" : "/") + NameText.decode(entry.name());
    }

    private void cannotList(String directory, Errno errno) {
        problems.accept("cannot list " + directory + ": " + Failures.text(errno));
    }
}
