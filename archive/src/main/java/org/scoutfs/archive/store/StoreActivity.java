package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the calls to the storage of one store, so that another thread can see whether they make progress. Thread-safe.
 */
public final class StoreActivity {
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong ended = new AtomicLong();

    /** A call that may wait for the storage. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    /** A call that may wait for the storage and has no result. */
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }

    /** Returns a number that grows whenever a call ends. */
    public long progress() {
        return ended.get();
    }

    /** Whether no call is in flight. */
    public boolean isIdle() {
        return inFlight.get() == 0;
    }

    <T> T call(Call<T> call) throws IOException {
        begin();
        try {
            return call.run();
        } finally {
            end();
        }
    }

    void run(Step step) throws IOException {
        begin();
        try {
            step.run();
        } finally {
            end();
        }
    }

    void begin() {
        inFlight.incrementAndGet();
    }

    void end() {
        ended.incrementAndGet();
        inFlight.decrementAndGet();
    }
}
