package org.scoutfs.app.control;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.scoutfs.counter.Trouble;
import org.scoutfs.counter.Troubles;
import org.scoutfs.filelock.ListedLock;
import org.scoutfs.filelock.Reach;
import org.scoutfs.filelock.Scope;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/**
 * Reports a trouble while file locks hold less far than programs may expect: the mount has file_locks=cluster and they
 * do not hold everywhere, or it has no such option and a lock was seen. The kernel does not report the locks that it
 * keeps, so they are polled, and short ones can go unnoticed. One thread.
 */
final class LockReachWatch {
    static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);
    static final long REMEMBER_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final System.Logger LOG = System.getLogger(LockReachWatch.class.getName());
    private static final long REPEAT_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Polls take at most this part of the time, however many locks the host has. */
    private static final int REST_FACTOR = 200;

    private final Scope scope;
    private final Supplier<Reach> reach;
    private final Supplier<List<ListedLock>> kernelLocks;
    private final Troubles troubles;
    private final HostClock clock;

    private long nextPoll;
    private long nextWarning;
    private long seenNanos;
    private String seen = "";

    /** @param kernelLocks one of those that the kernel keeps for the mount, if there is any */
    LockReachWatch(
            Scope scope,
            Supplier<Reach> reach,
            Supplier<List<ListedLock>> kernelLocks,
            Troubles troubles,
            HostClock clock) {
        this.scope = scope;
        this.reach = reach;
        this.kernelLocks = kernelLocks;
        this.troubles = troubles;
        this.clock = clock;
        this.nextPoll = clock.nanoTime();
        this.nextWarning = nextPoll;
    }

    /** Until the thread is interrupted. */
    void run() {
        try {
            while (true) {
                check();
                clock.sleep(CHECK_NANOS);
            }
        } catch (InterruptedException e) {
            // closed
        }
    }

    void check() {
        Reach now = reach.get();
        String reason = switch (scope) {
            case LOCAL -> "";
            case CLUSTER -> obstacle(now);
            case DEFAULT -> now == Reach.LOCAL || now == Reach.OLD_LEADER ? noticed() : "";
        };
        if (reason.isEmpty()) {
            troubles.over(Trouble.FILE_LOCKS);
        } else {
            troubles.report(Trouble.FILE_LOCKS, reason);
        }
    }

    private static String obstacle(Reach reach) {
        return switch (reach) {
            case UNKNOWN, ALL -> "";
            case SOME -> "another mount has local locks, or is of the kernel module or an earlier release";
            case OLD_LEADER -> "the kernel module or an earlier release leads";
            case LOCAL -> "this host's kernel keeps them, although the mount has file_locks=cluster";
        };
    }

    /** Empty if no lock was seen lately. */
    private String noticed() {
        long now = clock.nanoTime();
        if (now - nextPoll >= 0) {
            List<ListedLock> locks = kernelLocks.get();
            nextPoll = now + Math.max(POLL_NANOS, REST_FACTOR * (clock.nanoTime() - now));
            if (!locks.isEmpty()) {
                saw(locks.getFirst(), now);
            }
        }
        return now - seenNanos < REMEMBER_NANOS ? seen : "";
    }

    private void saw(ListedLock lock, long now) {
        String program = lock.program().isEmpty() ? "a program" : ShownText.of(lock.program());
        seen = "inode " + Long.toUnsignedString(lock.ino()) + " was locked"
                + (lock.pid() == 0 ? "" : ProcessPhrase.of(program, lock.pid())) + " on this host only";
        seenNanos = now;
        if (now - nextWarning >= 0) {
            nextWarning = now + REPEAT_NANOS;
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0}, and the volume has other mounts. If programs on several hosts lock the same files, mount with"
                            + " file_locks=cluster on all hosts; if not, file_locks=local ends this warning",
                    seen);
        }
    }
}
