package org.scoutfs.archive.backend;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.scoutfs.host.HostClock;

/**
 * Limits the bytes per second of one link. A transfer starts once the limit has allowed the bytes of those before it,
 * and then runs at full speed. Transfers that a program waits for start first, and the others in order of arrival.
 * Thread-safe.
 */
final class RateLimit {
    /** How late a thread may wake up without the link losing any of its allowed rate. */
    private static final long CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** How often a queued transfer checks whether a program has begun to wait for it. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final HostClock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final List<Waiter> waiting = new ArrayList<>();
    private volatile long bytesPerSecond;
    private long paidNanos;

    private static final class Waiter {
        boolean awaited;
    }

    RateLimit(HostClock clock) {
        this.clock = clock;
    }

    /**
     * Sets the limit.
     *
     * @param limit in bytes per second; 0 for none
     */
    void set(long limit) {
        lock.lock();
        try {
            if (limit != bytesPerSecond) {
                bytesPerSecond = limit;
                paidNanos = clock.nanoTime();
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    boolean isSet() {
        return bytesPerSecond > 0;
    }

    boolean hasWaiters() {
        lock.lock();
        try {
            return !waiting.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the limit allows a transfer of the given size. */
    void await(long bytes) throws InterruptedException {
        if (bytesPerSecond == 0) {
            return;
        }
        Waiter own = new Waiter();
        lock.lock();
        try {
            waiting.add(own);
            while (bytesPerSecond > 0) {
                own.awaited = Awaited.isNow();
                long left = paidNanos - clock.nanoTime();
                if (left <= 0 && own.equals(next())) {
                    paidNanos += Math.max(0, -left - CREDIT_NANOS) + (long) (1e9 * bytes / bytesPerSecond);
                    return;
                }
                long _ = clock.awaitNanos(lock, changed, left > 0 ? Math.min(left, POLL_NANOS) : POLL_NANOS);
            }
        } finally {
            waiting.remove(own);
            changed.signalAll();
            lock.unlock();
        }
    }

    private Waiter next() {
        return waiting.stream().filter(waiter -> waiter.awaited).findFirst().orElse(waiting.getFirst());
    }
}
