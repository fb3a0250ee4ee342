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
 * The write lock on a file, which one process has.
 *
 * <p>A user who opened the file while it was readable can put a read lock on it for as long as that process lives,
 * whatever its mode is now. So a file that has only read locks is replaced. A read lock of this process proves that no
 * other has the write lock, and keeps it so. The lock on the new file, {@code NAME.new}, decides between processes that
 * try this at once.
 *
 * <p>A process loses its lock when it closes any descriptor of the file. So the holder never opens it a second time.
 */
final class LockFile implements ObjectStorage.Held {
    private static final Map<Path, Holder> HOLDERS = new ConcurrentHashMap<>();

    /**
     * Who has a file locked in this process. Its monitor is held while the file is open for a question or an attempt.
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

    /** The first one is of the file that had the name first. */
    private final List<FileChannel> channels = new ArrayList<>();

    private volatile boolean held;

    private LockFile() {}

    /** Null if another process, or this one, has it. */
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

    /** Whether any process has it. */
    static boolean isLocked(Path file) throws IOException {
        Holder holder = Holder.of(file);
        synchronized (holder) {
            return holder.has(file) || LockQuestion.isLocked(file);
        }
    }

    private static @Nullable LockFile attempt(Path file) throws IOException {
        LockFile lock = new LockFile();
        try {
            lock.held = lock.take(file);
            return lock.held ? lock : null;
        } catch (OverlappingFileLockException e) {
            return null;
        } finally {
            if (!lock.held) {
                lock.close();
            }
        }
    }

    private boolean take(Path file) throws IOException {
        Object before = Files.exists(file) ? identity(file) : null;
        FileChannel channel = open(file);
        if (channel.tryLock() != null) {
            // it may have been replaced since it was opened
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
