package org.scoutfs.archive.backend;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One upload or download that runs on a thread of its own, in a slot of a {@link StoreLink}. The thread that started it
 * waits for its result and closes it.
 */
public final class Transfer<T> implements AutoCloseable {
    private final StoreLink.Slot slot;
    private final FutureTask<T> task;
    /** Counts the two users of the slot: the work and its owner. The last one to finish closes the slot. */
    private final AtomicInteger users = new AtomicInteger(2);

    private boolean closed;

    Transfer(StoreLink.Slot slot, StoreLink.Work<T> work) {
        this.slot = slot;
        this.task = new FutureTask<>(() -> {
            try {
                return work.run(slot);
            } finally {
                slot.end();
                leave();
            }
        });
    }

    void run() {
        task.run();
    }

    public boolean isDone() {
        return task.isDone();
    }

    /** Returns what the work has returned, or throws what it has thrown. */
    public T await() throws IOException {
        try {
            return task.get();
        } catch (InterruptedException e) {
            throw StoreLink.interrupted();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException io -> throw io;
                case RuntimeException bug -> throw bug;
                case Error error -> throw error;
                case null, default -> throw new IllegalStateException(e);
            }
        }
    }

    private void leave() {
        if (users.decrementAndGet() == 0) {
            slot.close();
        }
    }

    /**
     * Gives up the transfer without waiting. Work that is still running keeps its memory until it ends, and its result
     * is dropped.
     */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            leave();
        }
    }
}
