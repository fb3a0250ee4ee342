package org.scoutfs.filelock;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.RangeLock;

/** The locks and requests of this mount's programs on one file. */
final class LockedFile {
    /** A lock that a program has. */
    static final class Held {
        final RangeLock lock;
        final Locker locker;

        /** In the ledger, if there is one. */
        @Nullable
        MemorySegment note;

        /** Whether a descriptor of its open file was closed, which may have been the last; and when. */
        boolean closed;

        long closedNanos;

        Held(RangeLock lock, Locker locker) {
            this.lock = lock;
            this.locker = locker;
        }
    }

    /** A probe of the leader that is not answered yet. */
    record Probe(FileLockNotice notice, long sinceNanos) {}

    final long ino;
    final List<Held> held = new ArrayList<>(1);

    /** The oldest first. */
    final List<LockRequest> requests = new ArrayList<>(1);

    /** The leader counts this mount among the users of the file. */
    boolean reported;

    /** And no other. */
    boolean alone;

    @Nullable
    Probe probe;

    /** A timer will look at the file again. */
    boolean timed;

    LockedFile(long ino) {
        this.ino = ino;
    }

    boolean isUnused() {
        return held.isEmpty() && requests.isEmpty();
    }

    /** The first lock of another owner that excludes this one. */
    @Nullable
    Held obstacle(RangeLock wanted) {
        Held first = null;
        for (Held other : held) {
            if (other.lock.owner() != wanted.owner()
                    && other.lock.excludes(wanted)
                    && (first == null || other.lock.start() < first.lock.start())) {
                first = other;
            }
        }
        return first;
    }

    /** A lock of the same owner on all of these bytes. */
    @Nullable
    RangeLock around(RangeLock wanted) {
        for (Held own : held) {
            RangeLock lock = own.lock;
            if (lock.owner() == wanted.owner()
                    && lock.flock() == wanted.flock()
                    && lock.start() <= wanted.start()
                    && wanted.end() <= lock.end()) {
                return lock;
            }
        }
        return null;
    }

    /** Whether its owner has this lock or a stronger one. */
    boolean covers(RangeLock wanted) {
        RangeLock own = around(wanted);
        return own != null && (own.exclusive() || !wanted.exclusive());
    }
}
