package org.scoutfs.archive.transfer;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Does the numbered steps that a thread will ask for next, as far as a link has slots. The steps are the parts of an
 * object, or the files of a list. One thread.
 *
 * @param <T> the result of a step
 */
public final class Ahead<T> implements AutoCloseable {
    private final StoreLink link;
    private final Steps<T> steps;
    private final Map<Long, Transfer<T>> started = new HashMap<>();
    /** The result of this one may lie in the memory of its slot. */
    private @Nullable Transfer<T> taken;

    /** Which steps there are, and how they are done. */
    public interface Steps<T> {
        /** Returns the first step at or after a number that is to be done ahead; -1 if there is none. */
        long next(long from);

        /** Returns the memory that a step needs. */
        long bytes(long step);

        /** Does a step. It is called on other threads, for several steps at once. */
        T run(long step, StoreLink.Slot slot) throws IOException;
    }

    public Ahead(StoreLink link, Steps<T> steps) {
        this.link = link;
        this.steps = steps;
    }

    /** Whether a step was started, and not taken yet. */
    public boolean has(long step) {
        return started.containsKey(step);
    }

    /**
     * Starts the steps that follow one, and waits for that one. The result is valid until the next call.
     *
     * @return null if that step was not started, so that the caller has to do it
     */
    public @Nullable T take(long step) throws IOException {
        closeTaken();
        Transfer<T> transfer = started.remove(step);
        taken = transfer;
        startAfter(step);
        return transfer == null ? null : transfer.await();
    }

    /** A slow caller keeps no more results than the link has transfers. */
    private void startAfter(long step) {
        for (long next = steps.next(step + 1); next >= 0 && started.size() <= link.depth(); ) {
            long number = next;
            if (!has(number)) {
                StoreLink.Slot slot = link.tryTake(steps.bytes(number));
                if (slot == null) {
                    return;
                }
                started.put(number, link.start(slot, own -> steps.run(number, own)));
            }
            next = steps.next(number + 1);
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
