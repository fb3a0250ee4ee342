package org.scoutfs.archive.backend;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;

/**
 * One direction of the traffic with a store: uploads or downloads. It decides which transfers may be in flight.
 * Thread-safe.
 */
public final class StoreLink {
    /**
     * The number of transfers that {@link #take} always lets run, regardless of the limit on transfers in flight and
     * the memory budget.
     */
    private static final int ASSURED_SLOTS = 4;

    private static final int BATCHES_PER_BUDGET = 16;

    /** Starts the threads of transfers. Null for a serial link, which starts no threads. */
    private final @Nullable Host host;

    private final @Nullable RateLimit rate;
    private final MemoryBudget budget;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition freed = lock.newCondition();
    private final Depth depth = new Depth();
    private final LongAdder moved = new LongAdder();
    private int running;
    private int runningAwaited;
    private int waiting;
    private long reservedBytes;
    /** The number of times that a transfer could not start because the most allowed were already in flight. */
    private long refusals;

    /** The work of one transfer, which runs in a slot. */
    @FunctionalInterface
    public interface Work<T> {
        T run(Slot slot) throws IOException;
    }

    public StoreLink(Host host, MemoryBudget budget) {
        this.host = host;
        this.rate = new RateLimit(host.clock());
        this.budget = budget;
    }

    private StoreLink() {
        this.host = null;
        this.rate = null;
        this.budget = new MemoryBudget(0);
    }

    /** Returns a link that starts no threads and has no rate limit, for a store that transfers little. */
    public static StoreLink serial() {
        return new StoreLink();
    }

    /** The right to run one transfer, and the memory for it. Only one thread at a time may use it. */
    public final class Slot implements AutoCloseable {
        private final long bytes;
        private final boolean awaited;
        private final long startNanos = now();
        private final int startDepth = depth.get();
        private final long refusalsBefore = refusals;
        private boolean ended;
        private boolean closed;

        private Slot(long bytes, boolean awaited) {
            this.bytes = bytes;
            this.awaited = awaited;
            running++;
            runningAwaited += awaited ? 1 : 0;
            reservedBytes += bytes;
        }

        /**
         * Reports that the transfer has succeeded, so that the link can use its duration to adjust how many transfers
         * may be in flight.
         */
        public void moved(long movedBytes) {
            lock.lock();
            try {
                depth.adjust(movedBytes, now() - startNanos, startDepth, refusals != refusalsBefore || waiting > 0);
            } finally {
                lock.unlock();
            }
        }

        /** Ends the transfer, so that the next one can start. The memory stays reserved until the slot is closed. */
        void end() {
            lock.lock();
            try {
                if (!ended) {
                    ended = true;
                    running--;
                    runningAwaited -= awaited ? 1 : 0;
                    freed.signalAll();
                }
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            lock.lock();
            try {
                end();
                if (!closed) {
                    closed = true;
                    reservedBytes -= bytes;
                    budget.free(bytes);
                    freed.signalAll();
                }
            } finally {
                lock.unlock();
            }
        }
    }

    private long now() {
        return host == null ? 0 : host.clock().nanoTime();
    }

    /** Returns how many transfers should be in flight now. */
    public int depth() {
        lock.lock();
        try {
            return depth.get();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for a slot: the right to run one transfer with the given amount of memory. Callers that wait here have
     * priority over those of {@link #tryTake}, unless a program waits for the latter.
     */
    public Slot take(long bytes) throws InterruptedIOException {
        lock.lock();
        try {
            while (running < ASSURED_SLOTS ? !budget.reserve(bytes, Long.MAX_VALUE) : !reserve(bytes, false)) {
                waiting++;
                try {
                    freed.await();
                } finally {
                    waiting--;
                }
            }
            return new Slot(bytes, false);
        } catch (InterruptedException e) {
            throw interrupted();
        } finally {
            lock.unlock();
        }
    }

    /** Returns a slot, the right to run one transfer with the given amount of memory; null if none is free now. */
    public @Nullable Slot tryTake(long bytes, boolean awaited) {
        lock.lock();
        try {
            return (awaited || waiting == 0) && reserve(bytes, awaited) ? new Slot(bytes, awaited) : null;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Reserves memory for a transfer, if the limit on transfers in flight and the memory budget allow it. One link
     * leaves a quarter of the budget to the others, and an eighth is kept for transfers that programs wait for.
     */
    private boolean reserve(long bytes, boolean awaited) {
        if ((awaited ? runningAwaited : running) >= depth.get()) {
            refusals++;
            return false;
        }
        long total = budget.totalBytes();
        long forPrograms = total / 8;
        return reservedBytes + bytes <= total - total / 4 + (awaited ? forPrograms : 0)
                && budget.reserve(bytes, awaited ? total : total - forPrograms);
    }

    /**
     * Returns a slot, the right to run one background transfer for the current thread; null if none is free now, or if
     * this link starts no threads.
     */
    public @Nullable Slot tryTake(long bytes) {
        return host == null ? null : tryTake(bytes, Awaited.isNow());
    }

    /** Runs work on a new thread, in a slot from {@link #tryTake}. The returned transfer owns the slot. */
    public <T> Transfer<T> start(Slot slot, Work<T> work) {
        Transfer<T> transfer = new Transfer<>(slot, work);
        Objects.requireNonNull(host).threads().platform("archive-transfer", Awaited.inherit(transfer::run));
        return transfer;
    }

    /**
     * Sets the rate limit of this link.
     *
     * @param bytesPerSecond 0 for no limit
     */
    public void limit(long bytesPerSecond) {
        if (rate != null) {
            rate.set(bytesPerSecond);
        }
    }

    /**
     * Waits until the rate limit allows a transfer of the given size. Call it before each read or write of contents.
     */
    public void awaitRateLimit(long bytes) throws InterruptedIOException {
        try {
            if (rate != null) {
                rate.await(bytes);
            }
            moved.add(bytes);
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    public boolean isLimited() {
        return rate != null && rate.isSet();
    }

    /** Returns the total bytes of all reads or writes of contents that have begun on this link. */
    public long movedBytes() {
        return moved.sum();
    }

    /** Returns how large a batch of files should be, in bytes, to keep several transfers in flight. */
    public long batchBytes() {
        return budget.totalBytes() / BATCHES_PER_BUDGET;
    }

    /** Whether transfers are waiting for the rate limit, so that their slowness is not the store's fault. */
    public boolean isThrottling() {
        return rate != null && rate.hasWaiters();
    }

    static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while waiting for a transfer");
    }
}
