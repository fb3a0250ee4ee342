package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.scoutfs.archive.report.Tasks;
import org.scoutfs.error.FsException;

/**
 * Copies large files on all but one of the threads that copy, so that hours of one file delay no other. One thread
 * calls.
 */
final class LargeCopies {
    /** A file with more is copied here. */
    private static final long LARGE_BYTES = 256L << 20;

    private static final int MAX_FILES = 5000;

    private final FileArchiver files;
    private final ExecutorService threads;
    private final Semaphore lanes;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final Map<Long, Future<Result>> started = new LinkedHashMap<>();

    LargeCopies(FileArchiver files, ExecutorService threads, int copies) {
        this.files = files;
        this.threads = threads;
        this.lanes = new Semaphore(Math.max(1, copies - 1));
    }

    /** How large a file may be that is copied with the others. */
    long maxOtherBytes() {
        return started.size() < MAX_FILES ? LARGE_BYTES : Long.MAX_VALUE;
    }

    boolean contains(long ino) {
        return started.containsKey(ino);
    }

    void start(long ino) {
        FutureTask<Result> task = new FutureTask<>(() -> files.archive(ino, Long.MAX_VALUE));
        started.put(ino, task);
        queue.add(task);
        if (lanes.tryAcquire()) {
            threads.execute(this::drain);
        }
    }

    private void drain() {
        do {
            for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
                task.run();
            }
            lanes.release();
        } while (!queue.isEmpty() && lanes.tryAcquire());
    }

    /** Gives the results that are there, or waits for all. */
    void collect(boolean all, FileBatch.Results results) throws FsException, IOException, InterruptedException {
        for (Map.Entry<Long, Future<Result>> copy : new LinkedHashMap<>(started).entrySet()) {
            if (all || copy.getValue().isDone()) {
                started.remove(copy.getKey());
                results.of(copy.getKey(), Tasks.await(copy.getValue()));
            }
        }
    }
}
