package org.scoutfs.archive.backend;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Runs ahead, in the background, the numbered steps whose results a thread will need next, as far as a link has free
 * slots. The steps are the parts of an object, or the files of a list. Not thread-safe.
 *
 * @param <T> the result of a step
 */
public final class Ahead<T> implements AutoCloseable {
    private final StoreLink link;
    private final Steps<T> steps;
    private final Map<Long, Transfer<T>> started = new TreeMap<>();
    /** The transfer whose result was returned last. It stays open, because its slot accounts for that memory. */
    private @Nullable Transfer<T> taken;

    /** Defines which steps exist, and how to run them. */
    public interface Steps<T> {
        /** Returns the first step at or after {@code from} that should run ahead; -1 if there is none. */
        long next(long from);

        /** Returns the memory that a step needs. */
        long bytes(long step);

        /** Runs a step. It is called on other threads, for several steps at once. */
        T run(long step, StoreLink.Slot slot) throws IOException;
    }

    public Ahead(StoreLink link, Steps<T> steps) {
        this.link = link;
        this.steps = steps;
    }

    /** Whether a step was started and its result has not been taken yet. */
    public boolean has(long step) {
        return started.containsKey(step);
    }

    /**
     * Starts the steps after {@code step}, then waits for the result of {@code step}. The result is valid until the
     * next call.
     *
     * @return null if that step was not started, so that the caller has to run it
     */
    public @Nullable T take(long step) throws IOException {
        closeTaken();
        Transfer<T> own = started.remove(step);
        taken = own;
        startFrom(step + 1);
        return own == null ? null : own.await();
    }

    /**
     * Starts the steps from the given one on. Their number is limited to about as many transfers as the link allows in
     * flight, so that results do not pile up for a slow caller.
     */
    private void startFrom(long step) {
        for (long next = steps.next(step); next >= 0 && started.size() <= link.depth(); next = steps.next(next + 1)) {
            long number = next;
            if (!has(number)) {
                StoreLink.Slot slot = link.tryTake(steps.bytes(number));
                if (slot == null) {
                    return;
                }
                started.put(number, link.start(slot, own -> steps.run(number, own)));
            }
        }
    }

    private void closeTaken() {
        try (Transfer<T> _ = taken) {
            taken = null;
        }
    }

    /** Drops the steps that were not taken, without waiting for them. */
    @Override
    public void close() {
        closeTaken();
        started.values().forEach(Transfer::close);
        started.clear();
    }
}
