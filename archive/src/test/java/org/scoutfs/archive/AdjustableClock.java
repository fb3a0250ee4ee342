package org.scoutfs.archive;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.WallTime;

/** A clock that stands until the test moves it. */
public final class AdjustableClock implements HostClock {
    private long seconds = 1_000_000;
    private long skew;

    public void pass(long more) {
        seconds += more;
    }

    /** Sets the time of day so far ahead; elapsed time does not jump. */
    public void skew(long ahead) {
        skew = ahead;
    }

    public long seconds() {
        return seconds;
    }

    @Override
    public long nanoTime() {
        return seconds * 1_000_000_000L;
    }

    @Override
    public WallTime wallTime() {
        return new WallTime(seconds + skew, 0);
    }

    @Override
    public WallTime coarseWallTime() {
        return wallTime();
    }

    @Override
    public void sleep(long nanos) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        seconds += Math.ceilDiv(nanos, 1_000_000_000L);
    }

    @Override
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    public long awaitNanos(Lock lock, Condition condition, long nanos) throws InterruptedException {
        // Threads that ask several stores wait for each other in real time.
        return condition.awaitNanos(nanos);
    }

    @Override
    public HostTimer schedule(String name, long delayNanos, Runnable task) {
        throw new UnsupportedOperationException("nothing here has timers");
    }
}
