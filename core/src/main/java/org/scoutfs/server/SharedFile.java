package org.scoutfs.server;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.RangeLock;

/**
 * What the leader knows of the locks on one file: not the locks, but whom to ask. Under {@link FileLockServer}'s lock.
 */
final class SharedFile {
    /** An owner of locks in the cluster. */
    record Party(long rid, long owner) {}

    /** A lock that a mount has. */
    record Obstacle(long rid, RangeLock lock) {
        Party party() {
            return new Party(rid, lock.owner());
        }

        boolean blocks(Request request) {
            return !party().equals(request.party) && lock.excludes(request.lock);
        }
    }

    /** TEST, TRY or WAIT. */
    static final class Request {
        final Party party;
        final FileLockNotice.Kind kind;
        final long ticket;
        final RangeLock lock;

        /** Whose lock it waits for; null if it has to be judged. */
        @Nullable
        Party blocker;

        Request(long rid, FileLockNotice notice) {
            this.lock = notice.requireLock();
            this.party = new Party(rid, lock.owner());
            this.kind = notice.kind();
            this.ticket = notice.number();
        }

        boolean waits() {
            return kind == FileLockNotice.Kind.WAIT;
        }
    }

    /** The probes for one request. */
    static final class Round {
        final long number;
        final Request request;
        final Set<Long> unanswered;

        @Nullable
        Obstacle obstacle;

        /** The obstacle's mount has released locks since it answered. */
        boolean outdated;

        Round(long number, Request request, List<Long> rids) {
            this.number = number;
            this.request = request;
            this.unanswered = new LinkedHashSet<>(rids);
        }
    }

    final long ino;

    /** The mounts that may have locks on it. */
    final List<Long> users = new ArrayList<>(1);

    /** The oldest first. */
    final List<Request> requests = new ArrayList<>(0);

    @Nullable
    Round round;

    SharedFile(long ino) {
        this.ino = ino;
    }

    /** The oldest request that has to be judged. */
    @Nullable
    Request next() {
        for (Request request : requests) {
            if (request.blocker == null) {
                return request;
            }
        }
        return null;
    }

    /** Whether an older request may be able to take a lock now that excludes this one. */
    boolean hasOlderRival(Request request) {
        for (Request other : requests.subList(0, requests.indexOf(request))) {
            if (other.blocker == null && other.lock.excludes(request.lock)) {
                return true;
            }
        }
        return false;
    }

    /** A mount has given locks up: what waited for it is judged again. */
    void released(long rid) {
        for (Request request : requests) {
            if (request.blocker != null && request.blocker.rid == rid) {
                request.blocker = null;
            }
        }
        if (round != null && round.obstacle != null && round.obstacle.rid == rid) {
            round.outdated = true;
        }
    }
}
