package org.scoutfs.archive.agent;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.scoutfs.host.HostClock;

/** The stop flag of an agent, and the pauses of its threads, which a stop or a wake-up can end early. Thread-safe. */
final class StopSignal {
    private final HostClock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private volatile boolean stopped;

    StopSignal(HostClock clock) {
        this.clock = clock;
    }

    void stop() {
        stopped = true;
        wake();
    }

    boolean isStopped() {
        return stopped;
    }

    /** Makes all pausing threads check their conditions again. */
    void wake() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for {@code ms} milliseconds, or until a condition is true after a {@link #wake}. */
    void pause(long ms, BooleanSupplier until) throws InterruptedException {
        lock.lock();
        try {
            long left = TimeUnit.MILLISECONDS.toNanos(ms);
            while (left > 0 && !until.getAsBoolean()) {
                left = clock.awaitNanos(lock, changed, left);
            }
        } finally {
            lock.unlock();
        }
    }
}
