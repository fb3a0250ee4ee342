package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.UserAnswer;
import org.scoutfs.bulk.UserRequest;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * Runs one bulk order of a user on a series of paths. The paths are sent to the mount in batches, relative to their
 * common directory. Paths that only the kernel can resolve (links, dots, mount points) are opened one by one. Not
 * thread-safe.
 */
final class UserFiles {
    static final int BATCH = 1024;

    private static final int ANSWER_BYTES = 1 << 20;

    private static final int MAX_BATCH_CHARS = 1 << 20;

    /** A longer path is not put into a batch, but opened by itself. */
    private static final int MAX_PATH_CHARS = 16 << 10;

    private static final Pattern DOT = Pattern.compile("(?<![^/])\\./");

    /**
     * The errors with which a batch rejects a path that does not lead directly to a file. Such a path is opened through
     * the kernel.
     */
    private static final Set<Errno> FOR_THE_KERNEL =
            Set.of(Errno.EISDIR, Errno.ELOOP, Errno.ENOTDIR, Errno.EINVAL, Errno.EXDEV);

    /** Receives the result for each file. */
    interface Visitor {
        /** @param changed whether the order has changed the file's marks */
        void file(String path, FileFacts facts, boolean changed) throws FsException;

        void failed(String path, Errno errno, String why);
    }

    private final BulkOrder order;
    private final long argument;
    private final Visitor visitor;
    private final MemorySegment out = Arena.ofAuto().allocate(ANSWER_BYTES);
    private final List<String> batch = new ArrayList<>();
    private long batchChars;

    UserFiles(BulkOrder order, long argument, Visitor visitor) {
        this.order = order;
        this.argument = argument;
        this.visitor = visitor;
    }

    /**
     * Adds a path to the batch, and runs the batch if it is full.
     *
     * @throws FsException for a failure that would affect all further files too
     */
    void add(String path) throws FsException {
        if (path.length() > MAX_PATH_CHARS) {
            flush();
            open(path);
            return;
        }
        batch.add(path);
        batchChars += path.length();
        if (batch.size() == BATCH || batchChars > MAX_BATCH_CHARS) {
            flush();
        }
    }

    void flush() throws FsException {
        List<String> paths = List.copyOf(batch);
        batch.clear();
        batchChars = 0;
        if (!paths.isEmpty()) {
            run(paths);
        }
    }

    private void run(List<String> paths) throws FsException {
        if (runFromSharedDirectory(paths)) {
            return;
        }
        if (paths.size() == 1) {
            open(paths.getFirst());
        } else {
            run(paths.subList(0, paths.size() / 2));
            run(paths.subList(paths.size() / 2, paths.size()));
        }
    }

    /** Returns the common directory of some paths, with a trailing slash; empty if they have none. */
    private static String sharedDirectory(List<String> paths) {
        String shared = paths.getFirst().substring(0, paths.getFirst().lastIndexOf('/') + 1);
        for (String path : paths) {
            while (!path.startsWith(shared)) {
                shared = shared.substring(0, shared.lastIndexOf('/', shared.length() - 2) + 1);
            }
        }
        return shared;
    }

    /**
     * Runs the order for a batch on its common directory.
     *
     * @return false if nothing was done, because that directory cannot be read or accepts no orders
     */
    private boolean runFromSharedDirectory(List<String> paths) throws FsException {
        String shared = sharedDirectory(paths);
        IoctlFile directory;
        try {
            directory = IoctlFile.open(shared.isEmpty() ? "." : shared, OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY);
        } catch (FsException e) {
            return false;
        }
        try (directory) {
            UserRequest request = UserRequest.list(
                    argument,
                    paths.stream()
                            .map(path -> path.substring(shared.length()))
                            .map(path -> path.contains("./") ? DOT.matcher(path).replaceAll("") : path)
                            .toList());
            for (int done = 0; !request.isEmpty(); ) {
                UserAnswer answer;
                try {
                    answer = ask(directory, request);
                } catch (FsException e) {
                    if (done == 0 && (IoctlFile.UNKNOWN.contains(e.errno()) || e.errno() == Errno.EROFS)) {
                        return false;
                    }
                    throw stoppedAt(paths.get(done), e);
                }
                for (BulkEntry entry : answer.entries()) {
                    String path = paths.get(done++);
                    if (entry.errno() != 0 && FOR_THE_KERNEL.contains(Errno.of(entry.errno()))) {
                        open(path);
                    } else {
                        visit(path, entry, answer);
                    }
                }
                request = request.after(answer);
            }
            return true;
        }
    }

    private void open(String path) throws FsException {
        BasicFileAttributes found;
        IoctlFile file;
        try (IoctlFile pinned = IoctlFile.open(path, OpenFlags.O_PATH)) {
            found = Files.readAttributes(pinned.inProc().toPath(), BasicFileAttributes.class);
            if (found.isOther()) {
                failed(path, Errno.ENXIO);
                return;
            }
            file = IoctlFile.open(path, OpenFlags.O_RDONLY | OpenFlags.O_NONBLOCK);
        } catch (FsException | IOException e) {
            failed(path, Failures.errno(e));
            return;
        }
        try (file) {
            walk(
                    file,
                    path,
                    found.isDirectory() ? UserRequest.tree(argument) : UserRequest.list(argument, List.of("")));
        }
    }

    private void walk(IoctlFile file, String top, UserRequest first) throws FsException {
        Deque<String> way = new ArrayDeque<>(List.of(top));
        for (UserRequest request = first; !request.isEmpty(); ) {
            UserAnswer answer;
            try {
                answer = ask(file, request);
            } catch (FsException e) {
                if (e.errno() == Errno.EAGAIN) {
                    throw stoppedAt(top, e);
                }
                visitor.failed(top, e.errno(), whyNoOrders(e.errno()));
                return;
            }
            for (BulkEntry entry : answer.entries()) {
                String directory = way.element();
                String path = entry.name().length == 0
                        ? directory
                        : directory + (directory.endsWith("/") ? "" : "/") + NameText.decode(entry.name());
                switch (entry.kind()) {
                    case ENTER -> way.push(path);
                    case LEAVE -> way.pop();
                    default -> visit(path, entry, answer);
                }
            }
            request = request.after(answer);
        }
    }

    private UserAnswer ask(IoctlFile on, UserRequest request) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            int used = on.bulk(order, arena.allocateFrom(ValueLayout.JAVA_BYTE, request.encode()), out);
            // The answer is copied, because the next order may reuse the buffer while this answer is being read.
            return UserAnswer.read(MemorySegment.ofArray(out.asSlice(0, used).toArray(ValueLayout.JAVA_BYTE)));
        }
    }

    private void visit(String path, BulkEntry entry, UserAnswer answer) throws FsException {
        if (entry.kind() == BulkEntry.Kind.FILE) {
            visitor.file(path, UserAnswer.facts(entry), entry.complete());
            return;
        }
        Errno errno = Errno.of(entry.errno());
        if (order == BulkOrder.PIN && errno == Errno.EDQUOT) {
            throw new FsException(
                    errno,
                    "'" + path + "' and the files after it are not pinned: you have pinned "
                            + ByteSizes.humanSpaced(answer.pinnedBytes()) + " of "
                            + ByteSizes.humanSpaced(answer.limits().bytes())
                            + "; remove pins with --cancel, or ask the administrator");
        }
        if (errno == Errno.ERANGE) {
            throw new FsException(
                    errno,
                    "a pin must end in the future, and within "
                            + Amounts.longDuration(answer.limits().seconds()));
        }
        if (errno == Errno.ENOSPC || errno == Errno.EROFS) {
            throw stoppedAt(path, new FsException(errno));
        }
        failed(path, errno);
    }

    private void failed(String path, Errno errno) {
        visitor.failed(
                path,
                errno,
                switch (errno) {
                    case EBUSY ->
                        "not released: it is pinned; 'scoutfs archive state' shows by whom. That user or root can"
                                + " cancel the pin";
                    case ENXIO -> "it is neither a regular file nor a directory";
                    case EXDEV -> "something is mounted there; name it by itself";
                    default -> errno.text();
                });
    }

    private static FsException stoppedAt(String path, FsException e) {
        return new FsException(e.errno(), "stopped at '" + path + "': " + whyNoOrders(e.errno()), e);
    }

    private static String whyNoOrders(Errno errno) {
        return switch (errno) {
            case ENOTTY, ENOSYS, EINVAL -> "it is on no ScoutFS mount, or on a mount of the kernel module";
            case EOPNOTSUPP ->
                "the volume needs format version 2: ask the administrator to run 'scoutfs" + " change-format-version'";
            case EFAULT, EBADF, EPERM -> "the mount's daemon cannot see this process: run the command on the host";
            case EAGAIN -> "your pins on another host have used up your limit meanwhile; try again";
            default -> errno.text();
        };
    }
}
