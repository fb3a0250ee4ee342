package org.scoutfs.filelock;

import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import org.scoutfs.counter.Trouble;
import org.scoutfs.counter.Troubles;
import org.scoutfs.host.HostClock;

/**
 * Tells the log and {@code scoutfs status} that the file locks of a mount are refused, or do not hold on all hosts. A
 * mount with local locks beside this one matters only while programs lock here. Used under the mutex of
 * {@link FileLocks}.
 */
final class ReachWarnings {
    /** So long after the last use of a lock, programs still count as locking. */
    static final long REMEMBER_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final System.Logger LOG = System.getLogger(ReachWarnings.class.getName());

    private static final String KERNEL_KEEPS =
            "the kernel keeps the locks of this mount, also after 'scoutfs restart': unmount it and mount it again";

    private final HeldLocks ranges;
    private final HostClock clock;
    private Reach reach = Reach.UNKNOWN;
    private Reach logged = Reach.ALL;
    private long forgetNanos;

    ReachWarnings(HeldLocks ranges, HostClock clock) {
        this.ranges = ranges;
        this.clock = clock;
        this.forgetNanos = clock.nanoTime();
    }

    /** A program asks for a lock, or gives one up. */
    void used() {
        forgetNanos = clock.nanoTime() + REMEMBER_NANOS;
        log();
    }

    void reaches(Reach now) {
        reach = now;
        log();
    }

    /** Returns the reason for {@link Troubles}; empty if this trouble does not exist now. */
    String reason(Trouble trouble) {
        if (trouble == Trouble.FILE_LOCKS_REFUSED) {
            return reach == Reach.OLD_LEADER ? "the kernel module leads" : "";
        }
        if (reach == Reach.KERNEL) {
            return KERNEL_KEEPS;
        }
        return reach == Reach.SOME && programsLock()
                ? "programs lock files here, and another mount has local locks, or is of the kernel module"
                : "";
    }

    private boolean programsLock() {
        return ranges.count() > 0 || clock.nanoTime() - forgetNanos < 0;
    }

    private void log() {
        if (reach == logged || (reach == Reach.SOME && !programsLock())) {
            return;
        }
        logged = reach;
        switch (reach) {
            case UNKNOWN, LOCAL -> logged = Reach.ALL;
            case ALL -> LOG.log(Level.INFO, "file locks hold among all mounts of the volume again");
            case SOME ->
                LOG.log(
                        Level.WARNING,
                        "file locks do not hold against another mount of the volume: it has local locks, or is of the"
                                + " kernel module. 'scoutfs status' names it");
            case KERNEL -> LOG.log(Level.WARNING, "file locks hold on this host only: {0}", KERNEL_KEEPS);
            case OLD_LEADER ->
                LOG.log(
                        Level.WARNING,
                        "file locks are refused while the kernel module leads: {0}",
                        LeaderSession.MOVE_THE_LEAD);
        }
    }
}
