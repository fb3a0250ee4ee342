package org.scoutfs.archive.backend;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * One direction of the traffic with a store: uploads or downloads. It decides which transfers may be in flight, and
 * limits their bytes per second. The transfers that a program waits for have priority in both. Thread-safe.
 */
public final class StoreLink {
    /**
     * The number of transfers that {@link #take} always lets run, regardless of the limit on transfers in flight and
     * the memory budget.
     */
    private static final int ASSURED_SLOTS = 4;

    private static final int BATCHES_PER_BUDGET = 16;

    /** How late a thread may wake up without the link losing any of its allowed rate. */
    private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How often a queued transfer checks whether a program has begun to wait for it. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Tests whether a program waits for the work of the current thread. */
    private static final ScopedValue<BooleanSupplier> AWAITED = ScopedValue.newInstance();

    /** Starts the threads of transfers. Null for a serial link, which starts no threads. */
    private final @Nullable Host host;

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

    private final Condition paid = lock.newCondition();

    /**
     * The transfers that wait for the rate limit, in the order of their arrival. Each is true if a program waits for
     * it.
     */
    private final List<AtomicBoolean> throttled = new ArrayList<>();

    private volatile long bytesPerSecond;

    /** When the rate limit will have allowed all bytes that were begun. */
    private long paidNanos;

    /** The work of one transfer, which runs in a slot. */
    @FunctionalInterface
    public interface Work<T> {
        T run(Slot slot) throws IOException;
    }

    public StoreLink(Host host, MemoryBudget budget) {
        this.host = host;

        this.budget = budget;
    }

    private StoreLink() {
        this.host = null;

        this.budget = new MemoryBudget(0);
    }

    /** Returns a link that starts no threads and has no rate limit, for a store that transfers little. */
    public static StoreLink serial() {
        return new StoreLink();
    }

    /**
     * Runs work on this thread, with a test for whether a program waits for it.
     *
     * @param awaited is called before each transfer of the work, because a program may begin to wait later
     */
    public static void runAwaited(BooleanSupplier awaited, Runnable work) {
        ScopedValue.where(AWAITED, awaited).run(work);
    }

    /** Wraps work for another thread, so that it counts as awaited whenever the work of this thread does. */
    public static Runnable inheritAwaited(Runnable work) {
        if (!AWAITED.isBound()) {
            return work;
        }
        BooleanSupplier awaited = AWAITED.get();
        return () -> runAwaited(awaited, work);
    }

    public static boolean isAwaited() {
        return AWAITED.isBound() && AWAITED.get().getAsBoolean();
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
        return host == null ? null : tryTake(bytes, isAwaited());
    }

    /** Runs work on a new thread, in a slot from {@link #tryTake}. The returned transfer owns the slot. */
    public <T> Transfer<T> start(Slot slot, Work<T> work) {
        Transfer<T> transfer = new Transfer<>(slot, work);
        Objects.requireNonNull(host).threads().platform("archive-transfer", inheritAwaited(transfer::run));
        return transfer;
    }

    /** Sets the rate limit of this link in bytes per second; 0 for none. A serial link ignores it. */
    public void limit(long limit) {
        lock.lock();
        try {
            if (host != null && limit != bytesPerSecond) {
                bytesPerSecond = limit;
                paidNanos = now();
                paid.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until the rate limit has allowed the bytes of the earlier transfers. This one then runs at full speed. Call
     * it before each read or write of contents.
     */
    public void awaitRateLimit(long bytes) throws InterruptedIOException {
        if (host != null && isLimited()) {
            throttle(host.clock(), bytes);
        }
        moved.add(bytes);
    }

    private void throttle(HostClock clock, long bytes) throws InterruptedIOException {
        AtomicBoolean own = new AtomicBoolean();
        lock.lock();
        try {
            throttled.add(own);
            while (isLimited()) {
                own.set(isAwaited());
                long left = paidNanos - clock.nanoTime();
                AtomicBoolean next = throttled.stream()
                        .filter(AtomicBoolean::get)
                        .findFirst()
                        .orElse(throttled.getFirst());
                if (left <= 0 && own.equals(next)) {
                    paidNanos += Math.max(0, -left - CREDIT_NANOS) + (long) (1e9 * bytes / bytesPerSecond);
                    return;
                }
                long _ = clock.awaitNanos(lock, paid, left > 0 ? Math.min(left, POLL_NANOS) : POLL_NANOS);
            }
        } catch (InterruptedException e) {
            throw interrupted();
        } finally {
            throttled.remove(own);
            paid.signalAll();
            lock.unlock();
        }
    }

    public boolean isLimited() {
        return bytesPerSecond > 0;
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
        lock.lock();
        try {
            return !throttled.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while waiting for a transfer");
    }
}
