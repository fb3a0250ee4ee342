package org.scoutfs.archive.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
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
    static @Nullable LockFile tryLock(Path file) throws IOException {
        Holder holder = Holder.of(file);
        synchronized (holder) {
            if (holder.has(file)) {
                return null;
            }
            holder.lock = attempt(file);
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

    private static @Nullable LockFile attempt(Path file) throws IOException {
        LockFile lock = new LockFile();
        try {
            lock.held = lock.acquire(file);
            return lock.held ? lock : null;
        } catch (OverlappingFileLockException e) {
            return null;
        } finally {
            if (!lock.held) {
                lock.close();
            }
        }
    }

    private boolean acquire(Path file) throws IOException {
        Object before = Files.exists(file) ? identity(file) : null;
        FileChannel channel = open(file);
        if (channel.tryLock() != null) {
            // The lock counts only if the file was not replaced since it was opened.
            return before == null || before.equals(identity(file));
        }
        if (before == null || channel.tryLock(0, Long.MAX_VALUE, true) == null) {
            return false;
        }
        Path next = file.resolveSibling(file.getFileName() + ".new");
        if (open(next).tryLock() == null || !before.equals(identity(file))) {
            return false;
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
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
