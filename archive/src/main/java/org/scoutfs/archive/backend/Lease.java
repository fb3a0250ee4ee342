package org.scoutfs.archive.backend;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;

/** A lock in a remote storage that this process holds for as long as it renews it in time. Thread-safe. */
final class Lease implements ObjectStorage.Held {
    private final Leases leases;
    private final String name;
    private final String holder;
    private final HostClock clock;

    /** Is held while the lock object is written. {@link #isHeld} does not take it, and so never waits. */
    private final ReentrantLock writing = new ReentrantLock();

    @GuardedBy("writing")
    private LockText text;

    @GuardedBy("writing")
    private String tag;

    @GuardedBy("writing")
    private HostTimer timer;

    /**
     * When the first try of the current renewal began. That try may have reached the server although no answer came.
     */
    @GuardedBy("writing")
    private long renewalNanos;

    @GuardedBy("writing")
    private boolean retrying;

    /** When the last successful write of the lock began. */
    private volatile long writtenNanos;

    private volatile boolean expired;

    Lease(Leases leases, String name, LockText text, String tag, long writtenNanos, HostClock clock) {
        this.leases = leases;
        this.name = name;
        this.holder = text.holder();
        this.text = text;
        this.tag = tag;
        this.writtenNanos = writtenNanos;
        this.clock = clock;
        this.timer = schedule();
    }

    private HostTimer schedule() {
        long due = writtenNanos + Leases.RENEWAL_NANOS - clock.nanoTime();
        return clock.schedule("store-lease", Math.max(due, Leases.RETRY_NANOS), this::renew);
    }

    String holder() {
        return holder;
    }

    /** Whether the lock is still held. Once this has returned false, it always does. */
    @Override
    public boolean isHeld() {
        if (!expired && clock.nanoTime() - writtenNanos >= Leases.LOST_NANOS) {
            expired = true;
        }
        return !expired;
    }

    private void renew() {
        writing.lock();
        try {
            if (isHeld() && !tryRenew()) {
                expired = true;
            }
            if (!expired) {
                timer = schedule();
            }
        } finally {
            writing.unlock();
        }
    }

    /**
     * Tries once to renew the lock.
     *
     * @return false if another process holds the lock now
     */
    @GuardedBy("writing")
    private boolean tryRenew() {
        if (!retrying) {
            renewalNanos = clock.nanoTime();
        }
        LockText next = text.next();
        try {
            String written = leases.rewrite(name, holder, next, tag);
            if (written == null) {
                return false;
            }
            text = next;
            tag = written;
            writtenNanos = renewalNanos;
            retrying = false;
        } catch (IOException e) {
            // The renewal is retried soon, until the lease has expired.
            retrying = true;
        }
        return true;
    }

    /** Unlocks. If that write fails, the lock expires by itself. */
    @Override
    public void close() {
        writing.lock();
        try {
            boolean _ = timer.cancel();
            if (isHeld()) {
                expired = true;
                String _ = leases.rewrite(name, holder, LockText.FREE, tag);
            }
        } catch (IOException e) {
            // Other processes take the lock once it has stayed unchanged for long enough.
        } finally {
            writing.unlock();
        }
    }
}
