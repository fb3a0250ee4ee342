package org.scoutfs.app.bulk;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import org.scoutfs.bulk.BulkEntry;
import org.scoutfs.bulk.BulkEntry.Kind;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Outcome;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.PageMemory;

/**
 * An open directory of any other file system of this machine, where batches are run by system calls with the rights of
 * this process: with the same outcomes as in a volume ({@link org.scoutfs.bulk}). Those that write come in their order.
 *
 * <p>Other users may change the directories meanwhile. So a name is opened once, without following a link, and all that
 * follows goes by its descriptor.
 */
final class LocalDirectory implements BatchRunner {
    private static final int NEW = OpenFlags.O_WRONLY | OpenFlags.O_CREAT | OpenFlags.O_EXCL;
    private static final int PRIVATE_FILE = 0600;
    private static final int PRIVATE_DIRECTORY = 0700;

    /** In place of a descriptor. A directory that could not be entered: everything in it is left out. */
    private static final int NONE = -1;

    /** A few are in flight. The others are files whose source has failed. */
    private static final int MAX_UNFINISHED = 256;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment found = PageMemory.allocate(arena, BatchSender.BATCH_BYTES);
    private final Calls calls = Calls.forChanges();
    private final LocalAttributes attributes = new LocalAttributes(calls);
    private final int top;

    /** Large files from their first piece until they get their attributes, by path; the oldest first. */
    private final LinkedHashMap<String, Integer> unfinished = new LinkedHashMap<>();

    /** Names of the directories that the running batch is in. */
    private final Deque<String> names = new ArrayDeque<>();

    LocalDirectory(String path) throws FsException {
        this.top = calls.openDirectory(Calls.HERE, NameText.encode(path + "/"));
    }

    @Override
    public synchronized void run(BulkOrder order, MemorySegment in, MemorySegment out) throws FsException {
        Deque<Integer> way = new ArrayDeque<>(List.of(top));
        boolean full = false;
        try {
            for (long at = 0, i = 0; at < in.byteSize(); at += BulkEntry.bytesAt(in, at), i += Outcome.BYTES) {
                int outcome = full ? Outcome.LEFT_OUT : run(order, way, BulkEntry.read(in, at));
                full |= outcome == -Errno.ENOSPC.number();
                Le.put32(out, i, outcome);
            }
        } finally {
            names.clear();
            way.removeLast();
            way.forEach(Calls::close);
        }
    }

    private int run(BulkOrder order, Deque<Integer> way, BulkEntry entry) {
        if (entry.kind() == Kind.LEAVE) {
            Calls.close(way.pop());
            names.removeLast();
            return Outcome.DONE;
        }
        int dir = way.element();
        int entered = NONE;
        try {
            if (dir == NONE) {
                return Outcome.LEFT_OUT;
            }
            if (entry.kind() == Kind.ENTER) {
                entered = enter(order, dir, entry.name());
                return Outcome.DONE;
            }
            return order == BulkOrder.VERIFY ? verify(dir, entry) : write(dir, entry);
        } catch (FsException e) {
            boolean missing = entry.kind() == Kind.COMPARE && e.errno() == Errno.ENOENT;
            return missing ? Outcome.MISSING : -e.errno().number();
        } finally {
            if (entry.kind() == Kind.ENTER) {
                way.push(entered);
                names.addLast(NameText.decode(entry.name()));
            }
        }
    }

    private int enter(BulkOrder order, int dir, byte[] name) throws FsException {
        if (order == BulkOrder.WRITE) {
            boolean _ = calls.mkdirIfFree(dir, name, PRIVATE_DIRECTORY);
        }
        return calls.openDirectory(dir, name);
    }

    private int write(int dir, BulkEntry entry) throws FsException {
        switch (entry.kind()) {
            case COMPARE -> {
                return compare(dir, entry);
            }
            case REMOVE -> calls.unlink(dir, entry.name());
            case DATA -> {
                return writePiece(dir, entry);
            }
            case SET -> {
                if (entry.stat().isRegular()) {
                    return finishLarge(entry);
                }
                apply(calls.pin(dir, entry.name()), entry);
            }
            default -> {
                return make(dir, entry);
            }
        }
        return Outcome.DONE;
    }

    private String path(BulkEntry entry) {
        return String.join("/", names) + "/" + NameText.decode(entry.name());
    }

    /** The first piece is empty and makes the file. After a piece that fails the rest is left out. */
    private int writePiece(int dir, BulkEntry entry) throws FsException {
        String path = path(entry);
        if (entry.data().byteSize() == 0) {
            abandon(path);
            unfinished.put(path, calls.open(dir, entry.name(), NEW, PRIVATE_FILE));
            if (unfinished.size() > MAX_UNFINISHED) {
                abandon(unfinished.firstEntry().getKey());
            }
            return Outcome.DONE;
        }
        Integer fd = unfinished.get(path);
        if (fd == null) {
            return Outcome.LEFT_OUT;
        }
        try {
            Calls.write(fd, entry.stat().size(), entry.data());
            return Outcome.DONE;
        } catch (FsException e) {
            abandon(path);
            throw e;
        }
    }

    private void abandon(String path) {
        Integer fd = unfinished.remove(path);
        Calls.close(fd == null ? NONE : fd);
    }

    private int finishLarge(BulkEntry entry) throws FsException {
        Integer fd = unfinished.remove(path(entry));
        if (fd == null) {
            return Outcome.LEFT_OUT;
        }
        finish(fd, entry);
        return Outcome.DONE;
    }

    /** A file is closed before it gets its times: some servers change them at that moment. */
    private void finish(int fd, BulkEntry entry) throws FsException {
        int pinned = NONE;
        try {
            try {
                pinned = calls.pin(fd);
                Calls.write(fd, 0, entry.data());
                if (entry.kind() == Kind.SET) {
                    // there may be a hole at the end
                    Calls.truncate(fd, entry.stat().size());
                }
            } finally {
                Calls.closeWritten(fd);
            }
            attributes.apply(pinned, entry.stat(), entry.xattrs());
        } finally {
            Calls.close(pinned);
        }
    }

    /** @param fd is closed */
    private void apply(int fd, BulkEntry entry) throws FsException {
        try {
            attributes.apply(fd, entry.stat(), entry.xattrs());
        } finally {
            Calls.close(fd);
        }
    }

    /**
     * Gives a file another name in its directory, in one step.
     *
     * @param directory its path from the top
     * @param durable whether its contents are synced first
     */
    synchronized void rename(byte[] directory, byte[] from, byte[] to, boolean durable) throws FsException {
        int dir = calls.pinBelow(top, directory);
        try {
            if (durable) {
                sync(dir, from);
            }
            calls.rename(dir, from, to);
        } finally {
            Calls.close(dir);
        }
    }

    private void sync(int dir, byte[] name) throws FsException {
        int fd = NONE;
        try {
            fd = calls.open(dir, name, OpenFlags.O_RDONLY, 0);
            Calls.sync(fd);
        } catch (FsException e) {
            // a copy may have a mode that does not let its owner read it
            if (e.errno() != Errno.EACCES) {
                throw e;
            }
        } finally {
            Calls.close(fd);
        }
    }

    private int make(int dir, BulkEntry entry) throws FsException {
        try {
            makeNew(dir, entry);
            return Outcome.DONE;
        } catch (FsException e) {
            if (e.errno() != Errno.EEXIST) {
                throw e;
            }
        }
        if (compare(dir, entry) == Outcome.SAME) {
            return Outcome.SAME;
        }
        calls.unlink(dir, entry.name());
        makeNew(dir, entry);
        return Outcome.DONE;
    }

    private void makeNew(int dir, BulkEntry entry) throws FsException {
        FileStat stat = entry.stat();
        switch (entry.kind()) {
            case LINK -> {
                int existing = calls.pinBelow(top, bytes(entry));
                try {
                    calls.link(existing, dir, entry.name());
                } finally {
                    Calls.close(existing);
                }
                return;
            }
            case FILE -> {
                finish(calls.open(dir, entry.name(), NEW, PRIVATE_FILE), entry);
                return;
            }
            case SYMLINK -> calls.symlink(bytes(entry), dir, entry.name());
            default -> calls.mknod(dir, entry.name(), stat.type() | PRIVATE_FILE, stat.rdev());
        }
        apply(calls.pin(dir, entry.name()), entry);
    }

    private static byte[] bytes(BulkEntry entry) {
        return entry.data().toArray(ValueLayout.JAVA_BYTE);
    }

    private int compare(int dir, BulkEntry entry) throws FsException {
        int fd = calls.pin(dir, entry.name());
        int existing = NONE;
        try {
            Calls.Found there = calls.stat(fd);
            if (there.stat().isDirectory()) {
                return Outcome.DIRECTORY;
            }
            if (entry.kind() == Kind.LINK) {
                existing = calls.pinBelow(top, bytes(entry));
                return there.isSame(calls.stat(existing)) ? Outcome.SAME : Outcome.DIFFERENT;
            }
            if (!attributes.isCopy(fd, there.stat(), entry.stat(), entry.data())) {
                return Outcome.DIFFERENT;
            }
            attributes.align(fd, there.stat(), entry.stat());
            return Outcome.SAME;
        } finally {
            Calls.close(existing);
            Calls.close(fd);
        }
    }

    private int verify(int dir, BulkEntry entry) throws FsException {
        int fd = calls.pin(dir, entry.name());
        try {
            FileStat there = calls.stat(fd).stat();
            boolean same = switch (entry.kind()) {
                case LINK -> there.nlink() > 1;
                case DATA -> holds(dir, entry, entry.stat().size());
                case FILE -> attributes.isCopy(fd, there, entry.stat(), entry.data()) && holds(dir, entry, 0);
                default -> attributes.isCopy(fd, there, entry.stat(), entry.data());
            };
            return same ? Outcome.SAME : Outcome.DIFFERENT;
        } finally {
            Calls.close(fd);
        }
    }

    private boolean holds(int dir, BulkEntry entry, long offset) throws FsException {
        int fd = calls.open(dir, entry.name(), OpenFlags.O_RDONLY, 0);
        try {
            long n = Calls.read(fd, offset, found.asSlice(0, entry.data().byteSize()));
            return found.asSlice(0, n).mismatch(entry.data()) < 0;
        } finally {
            Calls.close(fd);
        }
    }

    @Override
    public synchronized void close() throws FsException {
        unfinished.values().forEach(Calls::close);
        Calls.close(top);
        arena.close();
        calls.close();
    }
}
