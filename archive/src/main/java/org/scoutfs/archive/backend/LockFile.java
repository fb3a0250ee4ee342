package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lock of one process on a file.
 *
 * <p>A user who opened the file while it was readable can keep a read lock on it for as long as that process lives,
 * whatever the file's mode is now. So a file that has only read locks is replaced by a new one. Meanwhile this process
 * holds a read lock too, which proves that no other process has the write lock, and keeps others from getting it. If
 * several processes try this at once, the one that locks the new file, {@code NAME.new}, wins.
 *
 * <p>An agent keeps only the byte at its number locked. That keeps out a process that locks the whole file, and an
 * agent that does not know it as a peer. A file server may keep the lock of a dead host for minutes, or for ever.
 *
 * <p>A process loses its lock when it closes any descriptor of the file, so the holder never opens it a second time.
 */
final class LockFile implements ObjectStorage.Held {
    private static final Map<Path, Holder> HOLDERS = new ConcurrentHashMap<>();

    /**
     * Remembers whether this process has locked a file. Its monitor is held while the file is open to test or take the
     * lock.
     */
    private static final class Holder {
        @Nullable
        LockFile lock;

        @Nullable
        Object identity;

        static Holder of(Path file) {
            return HOLDERS.computeIfAbsent(file.toAbsolutePath().normalize(), _ -> new Holder());
        }

        boolean has(Path file) throws IOException {
            return lock != null
                    && lock.isHeld()
                    && Files.exists(file)
                    && identity(file).equals(identity);
        }
    }

    /** The open lock files: first the original one, then its replacement if there is one. */
    private final List<FileChannel> channels = new ArrayList<>();

    private volatile boolean held;

    private LockFile() {}

    /** Tries to lock a file. Returns null if any process, including this one, has it locked. */
    static @Nullable LockFile tryLock(Path file, LockOwner owner) throws IOException {
        Holder holder = Holder.of(file);
        synchronized (holder) {
            if (holder.has(file)) {
                return null;
            }
            holder.lock = attempt(file, owner);
            holder.identity = holder.lock == null ? null : identity(file);
            return holder.lock;
        }
    }

    /** Whether any process has the file locked. */
    static boolean isLocked(Path file) throws IOException {
        Holder holder = Holder.of(file);
        synchronized (holder) {
            return holder.has(file) || LockProbe.isLocked(file);
        }
    }

    private static @Nullable LockFile attempt(Path file, LockOwner owner) throws IOException {
        LockFile lock = new LockFile();
        try {
            lock.held = lock.acquire(file, owner);
            return lock.held ? lock : null;
        } catch (OverlappingFileLockException e) {
            return null;
        } finally {
            if (!lock.held) {
                lock.close();
            }
        }
    }

    private boolean acquire(Path file, LockOwner owner) throws IOException {
        Object before = Files.exists(file) ? identity(file) : null;
        FileChannel channel = open(file);
        if (lock(channel, owner)) {
            // The lock counts only if the file was not replaced since it was opened.
            return before == null || before.equals(identity(file));
        }
        if (before == null || channel.tryLock(0, Long.MAX_VALUE, true) == null) {
            return false;
        }
        Path next = file.resolveSibling(file.getFileName() + ".new");
        if (!lock(open(next), new LockOwner(owner.number(), Set.of())) || !before.equals(identity(file))) {
            return false;
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        return true;
    }

    /** Locks all bytes but those of the owner's peers, and then keeps what the owner needs. */
    private static boolean lock(FileChannel channel, LockOwner owner) throws IOException {
        if (owner.number() == 0) {
            return channel.tryLock() != null;
        }
        FileLock own = channel.tryLock(owner.number(), 1, false);
        if (own == null) {
            return false;
        }
        SortedSet<Long> skipped = new TreeSet<>(Set.of((long) owner.number(), Long.MAX_VALUE));
        owner.peers().forEach(peer -> skipped.add((long) peer));
        long from = 0;
        for (long end : skipped) {
            if (end > from) {
                // A size of 0 stands for the rest of the file.
                try (FileLock between = channel.tryLock(from, end == Long.MAX_VALUE ? 0 : end - from, false)) {
                    if (between == null) {
                        own.release();
                        return false;
                    }
                }
            }
            from = end + 1;
        }
        return true;
    }

    private FileChannel open(Path file) throws IOException {
        FileChannel channel =
                PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        channels.add(channel);
        return channel;
    }

    private static Object identity(Path file) throws IOException {
        return Objects.requireNonNull(
                Files.readAttributes(file, BasicFileAttributes.class).fileKey());
    }

    @Override
    public boolean isHeld() {
        return held && channels.getLast().isOpen();
    }

    @Override
    public void close() throws IOException {
        held = false;
        for (FileChannel channel : channels) {
            channel.close();
        }
    }
}
