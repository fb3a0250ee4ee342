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
import org.scoutfs.cli.command.Failures;
import org.scoutfs.cli.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/** The regular files below a directory of a volume, thousands with one call to the mount. One walk, one thread. */
final class SurveyedFiles {
    private static final long ANSWER_BYTES = 1 << 20;

    private final FilesCommand.Action action;
    private final Consumer<String> problems;
    /** The directories on the way, the innermost first. */
    private final Deque<String> directories = new ArrayDeque<>();

    SurveyedFiles(FilesCommand.Action action, Consumer<String> problems) {
        this.action = action;
        this.problems = problems;
    }

    /** @return false if nothing was visited, since the tree has to be walked with plain calls */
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

    /** A survey leaves those out silently. */
    private static boolean hasMountsBelow(Path top) throws IOException {
        return MountTable.read().entries().stream()
                .anyMatch(mount ->
                        mount.directory().startsWith(top) && !mount.directory().equals(top));
    }

    private boolean walk(IoctlFile directory, MemorySegment out) throws FsException, IOException, InterruptedException {
        MemorySegment place = BulkOrder.start(new byte[0]);
        for (boolean first = true; place.byteSize() > 0; first = false) {
            try (Arena arena = Arena.ofConfined()) {
                directory.bulk(
                        BulkOrder.SURVEY, arena.allocate(place.byteSize()).copyFrom(place), out);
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
            place = answer.next();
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
