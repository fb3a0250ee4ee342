package org.scoutfs.archive.threads;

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
 * Threads with one queue, which are started when tasks need them, up to some number. Their callers bound the queue.
 * Unlike the JDK's pools, they run in simulations.
 */
public final class Workers extends AbstractExecutorService implements AutoCloseable {
    private static final Runnable END = new FutureTask<>(() -> true);

    /** So many threads stay when there is no work. */
    private static final int IDLE_THREADS = 4;

    private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
    private final AtomicInteger running = new AtomicInteger();

    /** The threads that take tasks. */
    @GuardedBy("this")
    private int threads;

    /** The tasks that wait or run. */
    @GuardedBy("this")
    private int tasks;

    private final String name;
    private final int count;
    private final BiConsumer<String, Runnable> start;
    private volatile boolean shutdown;

    /** @param start starts a thread with a name */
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
            throw new RejectedExecutionException("the threads are ending");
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

    /** Tasks that have begun are not interrupted. */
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

    /** Does not wait: a thread may be in the kernel for contents that never come. Poll {@link #isTerminated}. */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isTerminated();
    }

    @Override
    public void close() {
        shutdownNow();
    }
}
