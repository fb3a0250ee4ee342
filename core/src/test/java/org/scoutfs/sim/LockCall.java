package org.scoutfs.sim;

import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import org.scoutfs.format.wire.RangeLock;

/** A call for a lock that is in flight, and what {@link LockModel} has seen during it. */
final class LockCall {
    enum Kind {
        TEST,
        TRY,
        WAIT
    }

    enum Result {
        /** The lock was taken, or found free. */
        FREE,
        BUSY,
        DEADLOCK,
        INTERRUPTED
    }

    final LockOwner owner;
    final Kind kind;
    final int file;
    final RangeLock lock;
    final long startNanos;

    /** A daemon that died during the call may have noted the lock. */
    boolean maybeGranted;

    /** Whether a lock was in its way at some time. */
    boolean metObstacle;

    /** The owners that were in its way all the time. */
    final Set<LockOwner> steadyObstacles = new LinkedHashSet<>();

    /** Since when nothing is in its way; -1 while something is. */
    long freeSinceNanos = -1;

    int overtaken;

    LockCall(LockOwner owner, Kind kind, int file, RangeLock lock, long startNanos) {
        this.owner = owner;
        this.kind = kind;
        this.file = file;
        this.lock = lock;
        this.startNanos = startNanos;
    }

    boolean conflictsWith(LockCall other) {
        return owner != other.owner && file == other.file && lock.excludes(other.lock);
    }

    static String text(int file, RangeLock lock) {
        String end = lock.end() == Long.MAX_VALUE ? "" : Long.toString(lock.end());
        return (lock.flock() ? "flock" : "bytes " + lock.start() + "-" + end) + " of file " + file;
    }

    @Override
    public String toString() {
        return "%s of %s for %s %s"
                .formatted(
                        kind.name().toLowerCase(Locale.ROOT),
                        owner,
                        lock.exclusive() ? "exclusive" : "shared",
                        text(file, lock));
    }
}
