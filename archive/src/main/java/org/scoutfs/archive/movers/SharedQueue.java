package org.scoutfs.archive.movers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.error.FsException;

/**
 * The files that wait for one job of this process. The process takes what it can work on now. If files are left for a
 * second or more, the agents of other hosts get batches of them. Each such file comes back once, done or not. All
 * threads.
 *
 * @param <T> what the job knows of a file
 */
public final class SharedQueue<T> {
    /** A queue asks for more files until it has so many. */
    private static final int MAX_FILES = 32_768;

    /** A file without contents counts as this part of the smallest batch. */
    private static final int FILES_PER_BATCH = 1024;

    /** The bytes of a file count up to this, so that no sum overflows. */
    private static final long MAX_BYTES = 1L << 40;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ArchiveContext context;
    private final Job job;
    private final Items<T> items;
    private final long batchBytes;
    private final Backlog<T> backlog;
    private final Dispatcher<T> dispatcher;

    /** What the queue has to know of files. Any thread may call it. */
    public interface Items<T> {
        Batch.Entry entry(T file);

        /** Returns how many bytes the job moves for it. */
        long bytes(T file);

        /** Whether another host may do the job for it. */
        boolean isMovable(T file);

        /** Is called before files of so many bytes go to a mover. They come back at once if it returns false. */
        default boolean admit(long bytes) throws FsException {
            return true;
        }

        /** Is called when files have come back. */
        default void returned() {}
    }

    /**
     * A file that a mover has had.
     *
     * @param done false: this process has to do the job, and report what is wrong
     */
    public record Returned<T>(T file, int line, boolean done) {}

    /** What this process does with some files. */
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

    /** Adds a file to a line. Those of one line are taken in their order. */
    public void add(int line, T file) {
        backlog.add(item(line, file), items.isMovable(file));
    }

    /**
     * Lets movers have some files if many wait. It is called after files were added, and now and then while they wait.
     */
    public void share() throws FsException {
        if (backlog.movableWeight() > ownBytes() && !job.isLimited(context.stores())) {
            dispatcher.start();
        }
    }

    /** Adds a file that no mover is to get. */
    public void keep(int line, T file) {
        backlog.add(item(line, file), false);
    }

    private Backlog.Item<T> item(int line, T file) {
        return new Backlog.Item<>(
                file, line, Math.min(items.bytes(file), MAX_BYTES) + batchBytes / FILES_PER_BATCH + 1);
    }

    private long ownBytes() {
        return Dispatcher.BATCHES * batchBytes;
    }

    /** Takes the next files of a line. While there are movers, it takes few, so that all hosts end together. */
    public List<T> take(int line, int maxFiles) {
        return backlog.take(line, maxFiles, hosts() > 1 ? ownBytes() : Long.MAX_VALUE);
    }

    /** Returns how many hosts can do the job, as far as that is known. */
    public int hosts() {
        return 1 + dispatcher.movers();
    }

    /** Whether no file waits in a line. */
    public boolean isEmpty(int line) {
        return backlog.isEmpty(line);
    }

    /** Whether movers would get larger batches if more files waited. */
    public boolean wantsMore() {
        return hosts() > 1 && backlog.movableFiles() < MAX_FILES && dispatcher.wouldGiveMore();
    }

    /** Whether movers have files of it. */
    public boolean hasFilesAway() {
        return backlog.hasFilesAway();
    }

    public boolean hasReturned() {
        return backlog.hasReturned();
    }

    /** Takes the files that have come back. */
    public List<Returned<T>> returned() {
        return backlog.takeReturned();
    }

    /** Waits a moment for files to come back, if movers have any. */
    public void awaitReturned() throws InterruptedException {
        backlog.awaitReturned(POLL_NANOS);
    }

    /** Forgets the files of a line, and takes their batches back. */
    public void clear(int line) {
        backlog.clear(line);
    }

    /**
     * Does the job for some files, and returns when it is done for all. The queue has no other files meanwhile.
     *
     * @param here does it on the calling thread
     * @param elsewhere gets the files that movers have done
     */
    public void runAll(List<T> files, Work<T> here, Work<T> elsewhere)
            throws FsException, IOException, InterruptedException {
        try {
            files.forEach(file -> add(0, file));
            share();
            while (!backlog.isIdle()) {
                List<T> done = new ArrayList<>();
                for (Returned<T> file : returned()) {
                    if (file.done) {
                        done.add(file.file);
                    } else {
                        keep(0, file.file);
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
