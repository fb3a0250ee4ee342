package org.scoutfs.archive.copy;

import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.SharedQueue;

/**
 * Copies large files on a few of the copy threads, never on all, so that a copy that takes hours does not delay other
 * files. Not thread-safe.
 */
final class LargeCopies {
    /**
     * A file with more bytes than this counts as large, and is copied separately so that it does not delay other files.
     */
    static final long LARGE_BYTES = 256L << 20;

    private static final int MAX_FILES = 5000;

    /**
     * The maximum number of large files that are copied at once. Each has many parts in flight. This leaves other files
     * one of the uploads that the store always allows at once.
     */
    private static final int MAX_LANES = 3;

    /** The number of the sub-queue of the {@link SharedQueue} in which large files wait. */
    static final int LINE = 1;

    private final ObjectCopies copies;
    private final ExecutorService threads;
    private final SharedQueue<StoreWriter.Item> queue;
    private final Semaphore lanes;
    private final Runnable wake;
    private final Set<Long> files = new HashSet<>();
    private final Queue<Ended> ended = new ConcurrentLinkedQueue<>();

    /** A copy that has ended, with its result or its failure. */
    record Ended(long ino, Future<ObjectCopies.Step> step) {}

    LargeCopies(
            ObjectCopies copies,
            SharedQueue<StoreWriter.Item> queue,
            ExecutorService threads,
            int threadCount,
            Runnable wake) {
        this.wake = wake;
        this.copies = copies;
        this.queue = queue;
        this.threads = threads;
        this.lanes = new Semaphore(Math.clamp(threadCount - 1, 1, MAX_LANES));
    }

    boolean contains(long ino) {
        return files.contains(ino);
    }

    boolean isEmpty() {
        return files.isEmpty();
    }

    /**
     * Accepts a file if it is large and not too many large files are accepted already, and returns whether it did. The
     * caller then queues the file under {@link #LINE}.
     */
    boolean accept(StoreWriter.Item file) {
        // If the file's SHA-256 is computed, its holes count towards its size, because they are hashed too.
        long bytes = file.isSummed() ? file.state().size() : file.bytes();
        return bytes > LARGE_BYTES && files.size() < MAX_FILES && files.add(file.ino());
    }

    /** Forgets a file that another host has copied. */
    void remove(long ino) {
        files.remove(ino);
    }

    /** Starts copying the waiting large files, up to the number that may be copied at once. */
    void start() {
        while (!queue.isEmpty(LINE) && lanes.tryAcquire()) {
            threads.execute(this::drain);
        }
    }

    private void drain() {
        do {
            for (List<StoreWriter.Item> next = queue.take(LINE, 1); !next.isEmpty(); next = queue.take(LINE, 1)) {
                StoreWriter.Item file = next.getFirst();
                FutureTask<ObjectCopies.Step> task = new FutureTask<>(() -> copies.copy(file));
                task.run();
                ended.add(new Ended(file.ino(), task));
                wake.run();
            }
            lanes.release();
        } while (!queue.isEmpty(LINE) && lanes.tryAcquire());
    }

    /** Whether {@link #next} has a copy. Thread-safe. */
    boolean hasEnded() {
        return !ended.isEmpty();
    }

    /** Takes the next copy that has ended; null if there is none. */
    @Nullable
    Ended next() {
        Ended next = ended.poll();
        if (next != null) {
            files.remove(next.ino);
        }
        return next;
    }
}
