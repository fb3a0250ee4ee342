package org.scoutfs.archive.backend;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.WallTime;

/**
 * Time passes only, and at once, when somebody sleeps or the test says so. Timers run in the thread that lets it pass.
 */
public final class PassingClock implements HostClock {
    private final long startSeconds = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
    private final List<Timer> timers = new ArrayList<>();
    private long nanos;
    private long wallOffsetSeconds;

    private record Timer(long dueNanos, Runnable task) {}

    /** Each timer runs at its time; those that it sets may run as well. */
    public void pass(long seconds) {
        long end = now() + TimeUnit.SECONDS.toNanos(seconds);
        for (Timer next = nextBefore(end); next != null; next = nextBefore(end)) {
            set(Math.max(now(), next.dueNanos));
            next.task.run();
        }
        set(Math.max(now(), end));
    }

    private synchronized long now() {
        return nanos;
    }

    private synchronized void set(long newNanos) {
        nanos = newNanos;
    }

    private synchronized Timer nextBefore(long end) {
        Timer first = null;
        for (Timer timer : timers) {
            if (timer.dueNanos <= end && (first == null || timer.dueNanos < first.dueNanos)) {
                first = timer;
            }
        }
        timers.remove(first);
        return first;
    }

    /** As if somebody had set the clock wrong. */
    public synchronized void setWallAhead(long seconds) {
        wallOffsetSeconds = seconds;
    }

    public synchronized double seconds() {
        return nanos / 1e9;
    }

    @Override
    public synchronized long nanoTime() {
        return nanos;
    }

    @Override
    public synchronized WallTime wallTime() {
        return new WallTime(startSeconds + wallOffsetSeconds + TimeUnit.NANOSECONDS.toSeconds(nanos), 0);
    }

    @Override
    public WallTime coarseWallTime() {
        return wallTime();
    }

    @Override
    public synchronized void sleep(long more) {
        nanos += Math.max(0, more);
    }

    @Override
    public long awaitNanos(Lock lock, Condition condition, long more) {
        throw new UnsupportedOperationException("nothing here waits for signals");
    }

    @Override
    public synchronized HostTimer schedule(String name, long delayNanos, Runnable task) {
        Timer timer = new Timer(nanos + delayNanos, task);
        timers.add(timer);
        return () -> {
            synchronized (this) {
                return timers.remove(timer);
            }
        };
    }
}
