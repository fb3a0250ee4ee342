package org.scoutfs.archive.report;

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
 * A fixed number of threads with one queue. Their callers bound it. Unlike the JDK's pools, they run in simulations.
 */
public final class Workers extends AbstractExecutorService implements AutoCloseable {
    private static final Runnable END = new FutureTask<>(() -> true);

    private final BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
    private final AtomicInteger running;
    private final int count;
    private volatile boolean shutdown;

    /** @param start starts a thread with a name */
    public Workers(String name, int count, BiConsumer<String, Runnable> start) {
        this.count = count;
        this.running = new AtomicInteger(count);
        for (int i = 0; i < count; i++) {
            start.accept(name + "-" + i, this::work);
        }
    }

    private void work() {
        try {
            for (Runnable task = queue.take(); !task.equals(END); task = queue.take()) {
                task.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.decrementAndGet();
        }
    }

    @Override
    public void execute(Runnable task) {
        if (shutdown) {
            throw new RejectedExecutionException("the threads are ending");
        }
        queue.add(task);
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
        return running.get() == 0;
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
