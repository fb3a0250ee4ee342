package org.scoutfs.fs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.host.WaitCause;

/**
 * One search for space at a time, for all who miss it, on a thread of its own: what it waits for may in turn wait for
 * something that its callers' callers hold, so they wait for a bounded time only.
 *
 * <p>After a search in vain nobody searches again until something was freed here, or until a pause is over that doubles
 * as long as nothing is found: a volume that is really full says so at once, and is not kept busy with commits.
 */
final class SpaceSearch {
    private static final long FIRST_PAUSE_NANOS = 1_000_000_000L;
    private static final long MAX_PAUSE_NANOS = 16 * FIRST_PAUSE_NANOS;
    /** Programs may try to write to a full device for weeks. */
    private static final long QUIET_NANOS = 600_000_000_000L;

    private static final System.Logger LOG = System.getLogger("org.scoutfs.fs");

    /** Looks everywhere. */
    @FunctionalInterface
    interface Finder {
        /** Whether there is some now. */
        boolean find() throws FsException, InterruptedException;
    }

    private final Host host;
    private final String device;
    private final LongSupplier frees;
    private final Finder finder;
    private final long limitNanos;
    private final BooleanSupplier programsFail;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();

    @GuardedBy("lock")
    private @Nullable Thread running;

    /** Searches that have ended. */
    @GuardedBy("lock")
    private long searches;

    @GuardedBy("lock")
    private boolean found;

    /** What had been freed when the last search began. */
    @GuardedBy("lock")
    private long freedBefore = -1;

    /** 0 after a search that found something. */
    @GuardedBy("lock")
    private long pauseNanos;

    @GuardedBy("lock")
    private long pauseEnd;

    @GuardedBy("lock")
    private boolean stopped;

    /** By the searches, of which there is one at a time. */
    private volatile long quietUntil;

    private volatile boolean reported;

    /**
     * @param device what the log calls it
     * @param frees changes whenever something is freed here
     * @param limitNanos how long a caller waits
     * @param programsFail whether a search in vain is worth a warning
     */
    SpaceSearch(
            Host host,
            String device,
            LongSupplier frees,
            Finder finder,
            long limitNanos,
            BooleanSupplier programsFail) {
        this.programsFail = programsFail;
        this.host = host;
        this.device = device;
        this.frees = frees;
        this.finder = finder;
        this.limitNanos = limitNanos;
    }

    /**
     * Waits for a search if one is worth it. The caller holds nothing.
     *
     * @return whether space was found
     * @throws FsException EINTR if the caller's work was given up
     */
    boolean search() throws FsException {
        lock.lock();
        try {
            if (running == null) {
                if (stopped || !isWorthIt()) {
                    return false;
                }
                long freed = frees.getAsLong();
                if (freed != freedBefore) {
                    pauseNanos = 0;
                }
                freedBefore = freed;
                running = host.threads().virtual("space search", this::run);
            }
        } finally {
            lock.unlock();
        }
        CallerThread.beforeBlocking();
        return await();
    }

    /** Whether the last search found nothing, and none is worth it now. */
    boolean isInVain() {
        lock.lock();
        try {
            return searches > 0 && !found && running == null && frees.getAsLong() == freedBefore;
        } finally {
            lock.unlock();
        }
    }

    /** No search begins any more; returns when the last one has ended. */
    void stop() {
        Thread last;
        lock.lock();
        try {
            stopped = true;
            last = running;
        } finally {
            lock.unlock();
        }
        if (last == null) {
            return;
        }
        Uninterruptibly.await(last::join);
    }

    @GuardedBy("lock")
    private boolean isWorthIt() {
        return frees.getAsLong() != freedBefore || host.clock().nanoTime() - pauseEnd >= 0;
    }

    private void run() {
        boolean result = false;
        try {
            result = finder.find();
            if (!result && programsFail.getAsBoolean()) {
                report();
            }
        } catch (FsException e) {
            LOG.log(System.Logger.Level.DEBUG, "search for freed space ended early: {0}", e.getMessage());
        } catch (InterruptedException e) {
            LOG.log(System.Logger.Level.DEBUG, "search for freed space ended with the mount");
        } finally {
            lock.lock();
            try {
                found = result;
                searches++;
                running = null;
                pauseNanos = result ? 0 : Math.clamp(2 * pauseNanos, FIRST_PAUSE_NANOS, MAX_PAUSE_NANOS);
                pauseEnd = host.clock().nanoTime() + pauseNanos;
                ended.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    private void report() {
        long now = host.clock().nanoTime();
        if (!reported || now - quietUntil >= 0) {
            reported = true;
            quietUntil = now + QUIET_NANOS;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the {0} device is full, programs get \"No space left on device\": delete files, or enlarge the"
                            + " device and run ''scoutfs resize-devices''",
                    device);
        }
    }

    /** Somebody who waits. */
    private static final class Caller {
        volatile boolean cancelled;
    }

    private boolean await() throws FsException {
        Caller caller = new Caller();
        boolean cancelled = !CallerThread.begin(EndsBy.SIGNAL, () -> cancel(caller));
        boolean result = false;
        try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.SPACE, "")) {
            result = !cancelled && awaitEnd(caller);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            cancelled = true;
        } finally {
            cancelled |= CallerThread.end(EndsBy.SIGNAL);
        }
        if (cancelled) {
            throw new FsException(Errno.EINTR, "interrupted while looking for freed space");
        }
        return result;
    }

    private boolean awaitEnd(Caller caller) throws InterruptedException {
        lock.lock();
        try {
            long seen = searches;
            long deadline = host.clock().nanoTime() + limitNanos;
            long left = limitNanos;
            while (running != null && searches == seen && left > 0 && !caller.cancelled) {
                host.clock().awaitNanos(lock, ended, left);
                left = deadline - host.clock().nanoTime();
            }
            return (running == null || searches != seen) && found;
        } finally {
            lock.unlock();
        }
    }

    private void cancel(Caller caller) {
        caller.cancelled = true;
        lock.lock();
        try {
            ended.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
