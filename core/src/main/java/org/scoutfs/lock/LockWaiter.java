package org.scoutfs.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.LockName;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.WaitCause;

/**
 * A thread that wants a mode of one lock, from its first look at the lock until it is a user. What is said here of the
 * lock's monitor is about the one of the {@link ClusterLock} it waits for; everything else is the thread's own.
 */
final class LockWaiter {
    final LockMode mode;
    /** The thread holds some lock. */
    final boolean nested;
    /** See {@link LockClient#admit}. */
    final boolean admitted;

    /** Made a user by whoever granted the mode; or the wait is over with a failure. Guarded by the lock's monitor. */
    boolean done;

    /** Written under the lock's monitor, before {@link #done} is seen. */
    @Nullable
    FsException failure;

    private final LockClient client;
    private final LockRange range;
    private final boolean interruptible;
    private boolean interrupted;
    /** Who wants to hear of a thread that blocks has heard. */
    private boolean reported;

    private CallerThread.Wait wait = CallerThread.Wait.UNCOUNTED;

    /** The mount from which the lock was taken, if this one knows: soon after it may be taken from us. */
    private long holder;

    /** @param interruptible the wait ends with EINTR when the thread is interrupted */
    LockWaiter(
            LockClient client,
            LockRange range,
            LockMode mode,
            boolean nested,
            boolean admitted,
            boolean interruptible) {
        this.client = client;
        this.range = range;
        this.mode = mode;
        this.nested = nested;
        this.admitted = admitted;
        this.interruptible = interruptible;
    }

    /** Returns the lock once the thread is a user of it; asks the server for it if need be. */
    ClusterLock await() throws FsException {
        interrupted = interruptible && Thread.interrupted();
        try {
            while (true) {
                ClusterLock lock = client.table().obtain(range);
                LockMode old;
                LockStep step;
                synchronized (lock) {
                    step = next(lock);
                    while (step == LockStep.WAIT && reported) {
                        sleep(lock);
                        step = next(lock);
                    }
                    old = lock.mode();
                }
                if (failure != null) {
                    throw failure;
                }
                if (step == LockStep.USE) {
                    assert client.isShutdown() || LockWord.users(lock.word(), mode) > 0
                            : "a user of " + mode + " is not counted in " + lock;
                    return lock;
                }
                if (step == LockStep.REQUEST) {
                    client.request(lock, old, modeToAskFor(lock));
                }
                if (step != LockStep.GONE) {
                    report();
                }
            }
        } finally {
            if (reported) {
                holder = client.lastHolder(range);
                wait.close();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private LockMode modeToAskFor(ClusterLock lock) {
        return mode == LockMode.READ && client.expectedWrites().expects(lock.key()) ? LockMode.WRITE : mode;
    }

    @GuardedBy("lock")
    private LockStep next(ClusterLock lock) throws FsException {
        if (done) {
            return LockStep.USE;
        }
        if (client.isShutdown()) {
            lock.giveUp(this);
            throw LockClient.closed();
        }
        return lock.want(this);
    }

    /** Returns when something about the lock has changed. */
    @GuardedBy("lock")
    private void sleep(ClusterLock lock) throws FsException {
        if (interruptible && interrupted) {
            lock.giveUp(this);
            throw new FsException(Errno.EINTR, "interrupted while waiting for cluster lock " + range);
        }
        boolean wait = CallerThread.begin(EndsBy.RESTART, lock::wake);
        try {
            if (wait) {
                lock.wait();
            }
        } catch (InterruptedException e) {
            interrupted = true;
        }
        if (CallerThread.end(EndsBy.RESTART) && !done) {
            lock.giveUp(this);
            throw new FsException(Errno.ESTALE, "the wait for cluster lock " + range + " was given up");
        }
    }

    private void report() {
        if (!reported) {
            reported = true;
            client.counters().wait.increment();
            CallerThread.beforeBlocking();
            wait = CallerThread.waitFor(WaitCause.LOCK, this);
        }
    }

    /** Names the lock, and who had it if this mount leads. */
    @Override
    public String toString() {
        return "the lock of " + LockName.of(range.start())
                + (holder == 0 ? "" : " held by mount %016x".formatted(holder));
    }
}
