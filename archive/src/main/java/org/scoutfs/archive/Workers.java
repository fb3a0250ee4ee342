package org.scoutfs.archive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * A thread pool with one queue, which starts threads on demand up to a limit. The callers must limit the length of the
 * queue. Unlike the JDK's pools, it runs in simulations.
 */
public final class Workers extends AbstractExecutorService implements AutoCloseable {
    private static final Runnable END = new FutureTask<>(() -> true);

    /** The number of threads that are kept when there is no work. */
    private static final int IDLE_THREADS = 4;

    private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
    private final AtomicInteger running = new AtomicInteger();

    /** The number of threads that take tasks from the queue. */
    @GuardedBy("this")
    private int threads;

    /** The number of tasks that are queued or running. */
    @GuardedBy("this")
    private int tasks;

    private final String name;
    private final int count;
    private final BiConsumer<String, Runnable> start;
    private volatile boolean shutdown;

    /**
     * Creates a pool of at most {@code count} threads.
     *
     * @param start starts a thread with a given name
     */
    public Workers(String name, int count, BiConsumer<String, Runnable> start) {
        this.name = name;
        this.count = count;
        this.start = start;
    }

    private void work() {
        try {
            for (Runnable task = queue.take(); !task.equals(END); task = queue.take()) {
                task.run();
                if (endsThread()) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.decrementAndGet();
        }
    }

    /** Counts the end of a task, and returns whether its thread is no longer needed. */
    private synchronized boolean endsThread() {
        tasks--;
        boolean ends = threads > Math.max(IDLE_THREADS, tasks);
        threads -= ends ? 1 : 0;
        return ends;
    }

    /** Counts a new task, and returns the number of the thread that is to be started for it; -1 if none is. */
    private synchronized int countTask() {
        tasks++;
        return threads < Math.min(count, tasks) ? threads++ : -1;
    }

    @Override
    public void execute(Runnable task) {
        if (shutdown) {
            throw new RejectedExecutionException("the thread pool is shutting down");
        }
        int number = countTask();
        queue.add(task);
        if (number >= 0) {
            running.incrementAndGet();
            start.accept(name + "-" + number, this::work);
        }
    }

    @Override
    public void shutdown() {
        shutdown = true;
        queue.addAll(Collections.nCopies(count, END));
    }

    /** Shuts the pool down and returns the queued tasks. Tasks that have begun are not interrupted. */
    @Override
    public List<Runnable> shutdownNow() {
        List<Runnable> left = new ArrayList<>();
        queue.drainTo(left);
        shutdown();
        return left;
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown && running.get() == 0;
    }

    /**
     * Returns at once, because a thread may be blocked in the kernel for contents that never come. Poll
     * {@link #isTerminated} instead.
     */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isTerminated();
    }

    @Override
    public void close() {
        shutdownNow();
    }
}
