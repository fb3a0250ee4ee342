package org.scoutfs.archive.hosts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.error.FsException;

/**
 * The queue of files for one job of this process, such as copying or staging. The process takes the files that it can
 * work on now. If files wait for a second or more, the agents of other hosts (the movers) get batches of them. Each
 * such file comes back exactly once, done or not. Thread-safe.
 *
 * @param <T> the job's description of a file
 */
public final class SharedQueue<T> {
    /** The queue asks for more files until this number of movable files wait. */
    private static final int MAX_FILES = 32_768;

    /**
     * The number of empty files that weigh as much as the smallest batch. It sets the fixed weight that each file adds.
     */
    private static final int FILES_PER_BATCH = 1024;

    /** The maximum number of bytes that one file counts with, so that no sum overflows. */
    private static final long MAX_BYTES = 1L << 40;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ArchiveContext context;
    private final Job job;
    private final Items<T> items;
    private final long batchBytes;
    private final Backlog<T> backlog;
    private final Dispatcher<T> dispatcher;

    /** Describes the files of a job to the queue. Implementations must be thread-safe. */
    public interface Items<T> {
        Batch.Entry entry(T file);

        /** Returns how many bytes the job moves for a file. */
        long bytes(T file);

        /** Whether another host may do the job for a file. */
        boolean isMovable(T file);

        /** Is called before files with this total size go to a mover. If it returns false, they come back at once. */
        default boolean admit(long bytes) throws FsException {
            return true;
        }

        /** Is called when files have come back from a mover. */
        default void returned() {}
    }

    /**
     * A file that has come back from a mover.
     *
     * @param done if false, this process has to do the job for the file, and report any failure
     */
    public record Returned<T>(T file, int line, boolean done) {}

    /** The work that this process does with a list of files. */
    @FunctionalInterface
    public interface Work<T> {
        void run(List<T> files) throws FsException, IOException, InterruptedException;
    }

    public SharedQueue(ArchiveContext context, Job job, Items<T> items) {
        this.context = context;
        this.job = job;
        this.items = items;
        this.batchBytes = context.stores().all().stream()
                .mapToLong(store -> store.links().down().batchBytes())
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(MAX_BYTES);
        this.backlog = new Backlog<>(context.clock());
        this.dispatcher = new Dispatcher<>(context, job, items, backlog, batchBytes);
    }

    /**
     * Adds a file to a line, which is a numbered sub-queue. The files of one line are taken in the order in which they
     * were added.
     */
    public void add(int line, T file) {
        backlog.add(item(line, file), items.isMovable(file));
    }

    /**
     * Starts giving batches to the agents of other hosts if many files wait. Call it after adding files, and
     * periodically while they wait.
     */
    public void share() throws FsException {
        if (backlog.movableWeight() > ownBytes() && !job.isLimited(context.stores())) {
            dispatcher.start();
        }
    }

    /** Adds a file that only this process may take, and no mover. */
    public void addLocal(int line, T file) {
        backlog.add(item(line, file), false);
    }

    private Backlog.Item<T> item(int line, T file) {
        return new Backlog.Item<>(
                file, line, Math.min(items.bytes(file), MAX_BYTES) + batchBytes / FILES_PER_BATCH + 1);
    }

    private long ownBytes() {
        return Dispatcher.BATCHES * batchBytes;
    }

    /**
     * Takes the next files of a sub-queue. While other hosts help, it takes only a few, so that all hosts finish
     * together.
     */
    public List<T> take(int line, int maxFiles) {
        return backlog.take(line, maxFiles, hosts() > 1 ? ownBytes() : Long.MAX_VALUE);
    }

    /** Returns how many hosts can do the job, as far as that is known. */
    public int hosts() {
        return 1 + dispatcher.movers();
    }

    /** Whether no file waits in the sub-queue with this number. */
    public boolean isEmpty(int line) {
        return backlog.isEmpty(line);
    }

    /** Whether movers would get larger batches if more files waited. */
    public boolean wantsMore() {
        return hosts() > 1 && backlog.movableFiles() < MAX_FILES && dispatcher.wouldGiveMore();
    }

    /** Whether the agents of other hosts are working on files of this queue. */
    public boolean hasFilesAway() {
        return backlog.hasFilesAway();
    }

    public boolean hasReturned() {
        return backlog.hasReturned();
    }

    /** Removes and returns the files that have come back from movers. */
    public List<Returned<T>> takeReturned() {
        return backlog.takeReturned();
    }

    /** Waits a moment for files to come back, if movers have any. */
    public void awaitReturned() throws InterruptedException {
        backlog.awaitReturned(POLL_NANOS);
    }

    /** Drops the files of a sub-queue, and takes their batches back from the agents of other hosts. */
    public void clear(int line) {
        backlog.clear(line);
    }

    /**
     * Does the job for the given files, with the help of movers, and returns when all are done. The queue must have no
     * other files meanwhile.
     *
     * @param here does the job for files on the calling thread
     * @param elsewhere receives the files that movers have done
     */
    public void runAll(List<T> files, Work<T> here, Work<T> elsewhere)
            throws FsException, IOException, InterruptedException {
        try {
            files.forEach(file -> add(0, file));
            share();
            while (!backlog.isIdle()) {
                List<T> done = new ArrayList<>();
                for (Returned<T> file : takeReturned()) {
                    if (file.done) {
                        done.add(file.file);
                    } else {
                        addLocal(0, file.file);
                    }
                }
                elsewhere.run(done);
                long weight = hosts() > 1
                        ? Math.max(ownBytes(), Dispatcher.BATCHES * dispatcher.batchWeight())
                        : Long.MAX_VALUE;
                List<T> own = backlog.take(0, Integer.MAX_VALUE, weight);
                if (own.isEmpty()) {
                    awaitReturned();
                } else {
                    here.run(own);
                }
            }
        } finally {
            clear(0);
        }
    }
}
