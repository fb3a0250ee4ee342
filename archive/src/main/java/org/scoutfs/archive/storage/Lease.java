package org.scoutfs.archive.storage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;

/** A lock that this process has, as long as it can write it in time. All threads. */
final class Lease implements ObjectStorage.Held {
    private final Leases leases;
    private final String name;
    private final String holder;
    private final HostClock clock;

    /** Held while the lock is written, but not by those who ask. */
    private final ReentrantLock writing = new ReentrantLock();

    @GuardedBy("writing")
    private LockText text;

    @GuardedBy("writing")
    private String tag;

    @GuardedBy("writing")
    private HostTimer timer;

    /** When the first try of the renewal in progress began: it may have arrived without an answer. */
    @GuardedBy("writing")
    private long renewalNanos;

    @GuardedBy("writing")
    private boolean retrying;

    /** When the last write that has arrived was begun. */
    private volatile long writtenNanos;

    private volatile boolean over;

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

    /** Never again once it was not. */
    @Override
    public boolean isHeld() {
        if (!over && clock.nanoTime() - writtenNanos >= Leases.LOST_NANOS) {
            over = true;
        }
        return !over;
    }

    private void renew() {
        writing.lock();
        try {
            if (isHeld() && !writeAgain()) {
                over = true;
            }
            if (!over) {
                timer = schedule();
            }
        } finally {
            writing.unlock();
        }
    }

    /** @return false if another one has the lock now */
    @GuardedBy("writing")
    private boolean writeAgain() {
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
            // again soon, until it is too late
            retrying = true;
        }
        return true;
    }

    /** If the lock cannot be given back, it ends by itself. */
    @Override
    public void close() {
        writing.lock();
        try {
            boolean _ = timer.cancel();
            if (isHeld()) {
                over = true;
                String _ = leases.rewrite(name, holder, LockText.FREE, tag);
            }
        } catch (IOException e) {
            // others wait until it stands still
        } finally {
            writing.unlock();
        }
    }
}
