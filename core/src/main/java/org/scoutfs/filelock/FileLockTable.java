package org.scoutfs.filelock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.LockRequest.Outcome;
import org.scoutfs.filelock.LockedFile.Held;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.FileLockNotice.Kind;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;

/**
 * The files on which programs of this mount have locks or requests, or had them lately, and what becomes of each
 * request (spec/cluster/file-locks.md#a-mount). Every change of a file ends with {@link #advance}.
 */
final class FileLockTable {
    /**
     * The kernel reports the last close of an open file in the background, after close(2) has returned. So a lock that
     * goes with it is in the way only when this time has passed since the close.
     */
    static final long CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A mount keeps this part of the limit for files without locks, so that 250 mounts leave the leader half. */
    private static final int IDLE_SHARES = 500;

    private final HeldLocks ranges;
    private final LeaderSession leader;
    private final LongSupplier limit;
    private final HostClock clock;
    private final Consumer<Runnable> locked;
    private final Map<Long, LockedFile> files = new ConcurrentHashMap<>();

    /** Unused files that the leader knows of, the oldest first. */
    private final SequencedSet<LockedFile> idle = new LinkedHashSet<>();

    private final Map<Long, List<LockRequest>> requestsOf = new HashMap<>();
    private long lastTicket;
    private long leaderLimit = Long.MAX_VALUE;

    /** @param locked runs the step of a timer under the mutex */
    FileLockTable(
            HeldLocks ranges, LeaderSession leader, LongSupplier limit, HostClock clock, Consumer<Runnable> locked) {
        this.ranges = ranges;
        this.leader = leader;
        this.limit = limit;
        this.clock = clock;
        this.locked = locked;
        ranges.inherit(this::file);
    }

    /** Also without the mutex. */
    @Nullable
    LockedFile find(long ino) {
        return files.get(ino);
    }

    List<LockedFile> all() {
        return List.copyOf(files.values());
    }

    private LockedFile file(long ino) {
        return files.computeIfAbsent(ino, LockedFile::new);
    }

    void submit(LockRequest request) {
        LockedFile file = file(request.ino);
        file.requests.add(request);
        requestsOf
                .computeIfAbsent(request.lock.owner(), _ -> new ArrayList<>(1))
                .add(request);
        ranges.count(request.locker, 1);
        advance(file);
    }

    /** Ends a request, unless it has ended. */
    void fail(LockRequest request, FsException failure) {
        if (!request.outcome.isDone()) {
            LockedFile file = file(request.ino);
            finish(file, request, new Outcome(null, failure));
            advance(file);
        }
    }

    /** Locks on the file were given up or weakened. */
    void released(LockedFile file) {
        reportRelease(file);
        advance(file);
    }

    private void reportRelease(LockedFile file) {
        if (file.reported && !file.alone) {
            leader.send(new FileLockNotice(Kind.RELEASED, file.ino, 0));
        }
    }

    /** Reports the files with locks to the leader, which knows nothing of this mount, and asks again. */
    void beginSession() {
        leader.begin();
        idle.clear();
        for (LockedFile file : files.values()) {
            file.alone = false;
            file.probe = null;
            file.requests.forEach(request -> request.ticket = 0);
            file.reported = leader.isOpen() && !leader.isLocal() && !file.held.isEmpty();
            if (file.reported) {
                leader.send(new FileLockNotice(Kind.HOLDS, file.ino, 0));
            }
        }
        leader.send(new FileLockNotice(Kind.READY, 0, 0));
        all().forEach(this::advance);
    }

    /** A notice of the leader about one file. */
    void receive(FileLockNotice notice) {
        LockedFile file = file(notice.ino());
        if (notice.kind() == Kind.PROBE || notice.kind() == Kind.FINAL_PROBE) {
            file.alone = false;
            file.probe = new LockedFile.Probe(notice, clock.nanoTime());
        } else {
            LockRequest request = file.requests.stream()
                    .filter(asked -> asked.ticket != 0 && asked.ticket == notice.number())
                    .findFirst()
                    .orElse(null);
            if (request != null) {
                request.ticket = 0;
                decided(file, request, notice);
            } else if (notice.kind() == Kind.GRANT) {
                // It was cancelled, and the leader lets others wait for it.
                leader.send(new FileLockNotice(Kind.RELEASED, file.ino, 0));
            }
        }
        advance(file);
    }

    private void decided(LockedFile file, LockRequest request, FileLockNotice verdict) {
        switch (verdict.kind()) {
            case ALONE -> {
                file.alone = true;
                file.requests.forEach(this::withdraw);
            }
            case GRANT -> grant(file, request);
            case BUSY -> {
                // The leader names no owner. A lock of this mount is reported with its process.
                Held own = file.obstacle(request.lock);
                busy(file, request, own != null ? own : new Held(verdict.requireLock(), Locker.FOREIGN));
            }
            case DEADLOCK -> deadlock(file, request);
            case FULL -> refuse(file, request, "the leader has as many files with locks as its max_file_locks allows");
            default -> throw new IllegalArgumentException(verdict.toString());
        }
    }

    /** Decides what can be decided, oldest request first, and asks the leader for the rest. */
    private void advance(LockedFile file) {
        // A grant can weaken a lock for which an older request waits.
        boolean again = !file.requests.isEmpty();
        while (again) {
            again = false;
            for (LockRequest request : List.copyOf(file.requests)) {
                if (advance(file, request)) {
                    again = true;
                    break;
                }
            }
        }
        answerProbe(file);
        tidy(file);
    }

    /** @return whether it has weakened a lock */
    private boolean advance(LockedFile file, LockRequest request) {
        if (request.ticket != 0) {
            return false;
        }
        boolean alone = file.alone || leader.isLocal();
        Held obstacle = file.obstacle(request.lock);
        if (obstacle == null && (alone || file.covers(request.lock))) {
            return grant(file, request);
        }
        if (obstacle != null && !request.waits()) {
            if (!mayBeGone(file, obstacle, request.sinceNanos)) {
                busy(file, request, obstacle);
            }
        } else if (!alone && leader.hasOldLeader()) {
            refuse(
                    file,
                    request,
                    "it would not hold against other hosts while the kernel module leads: "
                            + LeaderSession.MOVE_THE_LEAD);
        } else if (obstacle != null && closesCircle(request, obstacle.lock.owner())) {
            deadlock(file, request);
        } else if (!alone && leader.isBehind(limit.getAsLong())) {
            refuse(file, request, "the leader does not take the notices of this mount");
        } else if (!alone && leader.isOpen()) {
            request.ticket = ++lastTicket;
            file.reported = true;
            leader.send(new FileLockNotice(request.kind, file.ino, request.ticket, request.lock));
        }
        return false;
    }

    /** Whether a question of that time has to wait for the end of a close; the file is then looked at again. */
    private boolean mayBeGone(LockedFile file, Held obstacle, long askedNanos) {
        long closedNanos = obstacle.closedNanos - askedNanos < 0 ? obstacle.closedNanos : askedNanos;
        long leftNanos = closedNanos + CLOSE_NANOS - clock.nanoTime();
        if (!obstacle.closed || leftNanos <= 0) {
            return false;
        }
        if (!file.timed) {
            file.timed = true;
            HostTimer _ = clock.schedule(
                    "scoutfs-file-lock-close",
                    leftNanos,
                    () -> locked.accept(() -> {
                        file.timed = false;
                        if (files.get(file.ino) == file) {
                            advance(file);
                        }
                    }));
        }
        return true;
    }

    /** Whether the owner that a request is to wait for waits for the request's owner, also by way of others. */
    private boolean closesCircle(LockRequest request, long blocker) {
        if (request.lock.flock() || request.blocker == blocker) {
            return false;
        }
        request.blocker = blocker;
        List<Long> open = new ArrayList<>(List.of(blocker));
        Set<Long> seen = new HashSet<>(open);
        while (!open.isEmpty()) {
            for (LockRequest other : requestsOf.getOrDefault(open.removeLast(), List.of())) {
                Held obstacle =
                        other.waits() && !other.lock.flock() ? file(other.ino).obstacle(other.lock) : null;
                if (obstacle != null && seen.add(obstacle.lock.owner())) {
                    open.add(obstacle.lock.owner());
                }
            }
        }
        return seen.contains(request.lock.owner());
    }

    /** @return whether it has weakened a lock */
    private boolean grant(LockedFile file, LockRequest request) {
        boolean weakened = request.kind != Kind.TEST && ranges.take(file, request.lock, request.locker);
        finish(file, request, Outcome.FREE);
        if (weakened) {
            reportRelease(file);
        }
        return weakened;
    }

    private void busy(LockedFile file, LockRequest request, Held obstacle) {
        finish(file, request, new Outcome(new FileLockEntry(file.ino, obstacle.lock, obstacle.locker, false), null));
    }

    private void refuse(LockedFile file, LockRequest request, String why) {
        finish(file, request, new Outcome(null, new FsException(Errno.ENOLCK, why)));
    }

    private void deadlock(LockedFile file, LockRequest request) {
        finish(
                file,
                request,
                new Outcome(null, new FsException(Errno.EDEADLK, "a wait for " + request + " would never end")));
    }

    private void finish(LockedFile file, LockRequest request, Outcome outcome) {
        withdraw(request);
        file.requests.remove(request);
        requestsOf.computeIfPresent(
                request.lock.owner(), (_, all) -> all.remove(request) && all.isEmpty() ? null : all);
        ranges.count(request.locker, -1);
        request.outcome.complete(outcome);
    }

    private void withdraw(LockRequest request) {
        if (request.ticket != 0) {
            leader.send(new FileLockNotice(Kind.CANCEL, request.ino, request.ticket));
            request.ticket = 0;
        }
    }

    private void answerProbe(LockedFile file) {
        LockedFile.Probe probe = file.probe;
        if (probe == null) {
            return;
        }
        Held obstacle = file.obstacle(probe.notice().requireLock());
        if (obstacle != null
                && probe.notice().kind() == Kind.FINAL_PROBE
                && mayBeGone(file, obstacle, probe.sinceNanos())) {
            return;
        }
        file.probe = null;
        file.reported = !file.isUnused();
        leader.send(new FileLockNotice(
                file.reported ? Kind.ANSWER : Kind.UNUSED,
                file.ino,
                probe.notice().number(),
                obstacle == null ? null : asSeenByLeader(obstacle.lock)));
    }

    /**
     * The leader finds deadlocks, but knows nothing of waits for files that only this mount uses. So a lock is reported
     * as that of the owner for whom its holder waits in such a way, also by way of others.
     */
    private RangeLock asSeenByLeader(RangeLock held) {
        long owner = held.owner();
        for (Set<Long> seen = new HashSet<>(); !held.flock() && seen.add(owner); ) {
            List<LockRequest> waits = requestsOf.getOrDefault(owner, List.of()).stream()
                    .filter(request -> request.waits() && !request.lock.flock())
                    .toList();
            if (!waits.isEmpty() && waits.stream().allMatch(request -> request.ticket == 0)) {
                Held obstacle = file(waits.getFirst().ino).obstacle(waits.getFirst().lock);
                owner = obstacle == null ? owner : obstacle.lock.owner();
            }
        }
        return held.withOwner(owner);
    }

    /** An unused file stays for the next lock, which then needs no message. */
    private void tidy(LockedFile file) {
        idle.remove(file);
        if (!file.isUnused()) {
            return;
        }
        if (!file.reported) {
            files.remove(file.ino);
            return;
        }
        idle.add(file);
        trimIdle();
    }

    /** The leader's max_file_locks, which unused files count towards. */
    void setLeaderLimit(long newLimit) {
        leaderLimit = Math.max(0, newLimit);
        trimIdle();
    }

    private void trimIdle() {
        while (idle.size() > Math.min(limit.getAsLong(), leaderLimit) / IDLE_SHARES) {
            LockedFile oldest = idle.removeFirst();
            files.remove(oldest.ino);
            leader.send(new FileLockNotice(Kind.LEAVE, oldest.ino, 0));
        }
    }
}
