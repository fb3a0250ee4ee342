package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    private final ObjectCopies copies;
    private final ExecutorService threads;
    private final Semaphore lanes;
    private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
    private final Map<Long, Future<ObjectCopies.Step>> started = new LinkedHashMap<>();

    LargeCopies(ObjectCopies copies, ExecutorService threads, int threadCount) {
        this.copies = copies;
        this.threads = threads;
        this.lanes = new Semaphore(Math.max(1, threadCount - 1));
    }

    boolean contains(long ino) {
        return started.containsKey(ino);
    }

    /** Starts the copy of a file if it is large and there is room. Returns whether it has. */
    boolean start(StoreWriter.Item file) {
        // The holes of a file that gets a sum are hashed, too.
        long bytes = file.isSummed() ? file.state().size() : file.bytes();
        if (bytes <= LARGE_BYTES || started.size() >= MAX_FILES) {
            return false;
        }
        FutureTask<ObjectCopies.Step> task = new FutureTask<>(() -> copies.copy(file));
        started.put(file.ino(), task);
        queue.add(task);
        if (lanes.tryAcquire()) {
            threads.execute(this::drain);
        }
        return true;
    }

    private void drain() {
        do {
            for (Runnable task = queue.poll(); task != null; task = queue.poll()) {
                task.run();
            }
            lanes.release();
        } while (!queue.isEmpty() && lanes.tryAcquire());
    }

    /**
     * Returns the files whose copies have ended.
     *
     * @param orFirst if none has, the one that was started first
     */
    List<Long> ended(boolean orFirst) {
        List<Long> ended = started.entrySet().stream()
                .filter(copy -> copy.getValue().isDone())
                .map(Map.Entry::getKey)
                .toList();
        return ended.isEmpty() && orFirst ? started.keySet().stream().limit(1).toList() : ended;
    }

    /** Waits for the copy of a file. */
    ObjectCopies.Step take(long ino) throws FsException, IOException, InterruptedException {
        return Tasks.await(Objects.requireNonNull(started.remove(ino)));
    }
}
