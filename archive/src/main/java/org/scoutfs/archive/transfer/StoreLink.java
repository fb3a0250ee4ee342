package org.scoutfs.archive.transfer;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;

/** The way into one store, or the way out of it. It decides which transfers may be in flight. All threads. */
public final class StoreLink {
    /** So many slots can always be {@linkplain #take taken}, whatever the depth and the budget say. */
    private static final int ASSURED_SLOTS = 4;

    private static final int BATCHES_PER_BUDGET = 16;

    /** Null for a link that runs nothing beside its callers. */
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
    /** How often the depth has kept a transfer from starting. */
    private long refusals;

    /** What runs in a slot. */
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

    /** Returns a link that starts no threads and has no limit, for a store that moves few contents. */
    public static StoreLink serial() {
        return new StoreLink();
    }

    /** The right to one transfer, and the memory for it. One thread at a time. */
    public final class Slot implements AutoCloseable {
        private final long bytes;
        private final boolean awaited;
        private final long startNanos = now();
        private final int startDepth = depth.get();
        private final long refusalsBefore = refusals;
        private byte @Nullable [] buffer;
        private boolean ended;
        private boolean closed;

        private Slot(long bytes, boolean awaited) {
            this.bytes = bytes;
            this.awaited = awaited;
            running++;
            runningAwaited += awaited ? 1 : 0;
            reservedBytes += bytes;
        }

        /** Returns the memory of the slot as one buffer. It may have old contents, and ends with the slot. */
        public byte[] buffer() {
            if (buffer == null) {
                buffer = budget.buffer(Math.toIntExact(bytes));
            }
            return buffer;
        }

        /** Takes a buffer of the slot's size that the caller has filled, and returns an unused one for it. */
        public byte[] exchange(byte[] filled) {
            byte[] unused = buffer();
            buffer = filled;
            return unused;
        }

        /** Reports that the transfer has succeeded, so that its time tells something about the link. */
        public void moved(long movedBytes) {
            lock.lock();
            try {
                depth.measured(movedBytes, now() - startNanos, startDepth, refusals != refusalsBefore || waiting > 0);
            } finally {
                lock.unlock();
            }
        }

        /** Lets the next transfer start. The memory stays. */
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
                    budget.release(bytes, buffer);
                    buffer = null;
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

    /** Waits for a slot with so much memory. Such callers go before those that only try. */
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

    /** Returns a slot with so much memory; null if there is none now. */
    public @Nullable Slot tryTake(long bytes, boolean awaited) {
        lock.lock();
        try {
            return (awaited || waiting == 0) && reserve(bytes, awaited) ? new Slot(bytes, awaited) : null;
        } finally {
            lock.unlock();
        }
    }

    /** One link leaves a quarter of the budget to the others, and an eighth is only for programs that wait. */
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

    /** As the other, for the work of the present thread. */
    public @Nullable Slot tryTake(long bytes) {
        return host == null ? null : tryTake(bytes, Awaited.isNow());
    }

    /** Runs work on a thread of its own. The result owns the slot, which {@link #tryTake} has given. */
    public <T> Transfer<T> start(Slot slot, Work<T> work) {
        Transfer<T> transfer = new Transfer<>(slot, work);
        Objects.requireNonNull(host).threads().platform("archive-transfer", Awaited.handOver(transfer::run));
        return transfer;
    }

    /** @param bytesPerSecond 0 for no limit */
    public void limit(long bytesPerSecond) {
        if (rate != null) {
            rate.set(bytesPerSecond);
        }
    }

    /** Waits until the limit allows so many bytes. It is called before each read or write of contents. */
    public void pace(long bytes) throws InterruptedIOException {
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

    /** Returns the bytes of all reads or writes of contents that have begun. */
    public long movedBytes() {
        return moved.sum();
    }

    /** Returns how many bytes a batch of files needs in order to keep some transfers in flight. */
    public long batchBytes() {
        return budget.totalBytes() / BATCHES_PER_BUDGET;
    }

    /** Whether transfers wait for the limit, so that their slowness is not the store's. */
    public boolean isHoldingBack() {
        return rate != null && rate.hasWaiters();
    }

    static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted while a transfer was awaited");
    }
}
