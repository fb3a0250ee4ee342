package org.scoutfs.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.FileLockNotice.Kind;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.net.NoticeQueue;
import org.scoutfs.server.SharedFile.Obstacle;
import org.scoutfs.server.SharedFile.Party;
import org.scoutfs.server.SharedFile.Request;
import org.scoutfs.server.SharedFile.Round;

/**
 * Decides on the file locks of programs where several mounts use one file (spec/cluster/file-locks.md#the-leader). The
 * locks themselves stay with the mounts: for one request of a file at a time, this asks all that use the file what is
 * in the way. Safe for all threads; never waits.
 */
final class FileLockServer {
    /** Holders are probed again after this time, so that the watchdog notices one that hangs. */
    static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HostClock clock;
    private final BooleanSupplier awaitsGreetings;
    private final LongSupplier limit;
    private final Counter probes;
    private final Counter refused;

    /** Guards all that follows. */
    private final ReentrantLock lock = new ReentrantLock();

    private final FileLockMounts mounts;
    private final Map<Long, SharedFile> files = new HashMap<>();

    /** The files that have requests. */
    private final Set<SharedFile> wanted = new LinkedHashSet<>();

    private final Map<Party, List<Request>> requestsOf = new HashMap<>();

    /** Users and requests of all files. */
    private long entries;

    private long lastRound;
    private @Nullable HostTimer poll;
    private boolean closed;

    /**
     * @param awaitsGreetings whether a mount of an earlier leader has neither greeted nor been fenced
     * @param limit mount option max_file_locks
     */
    FileLockServer(
            long term,
            LongFunction<NoticeQueue.Sender> senders,
            BooleanSupplier awaitsGreetings,
            LongSupplier limit,
            HostClock clock,
            Counters counters) {
        this.mounts = new FileLockMounts(term, senders);
        this.awaitsGreetings = awaitsGreetings;
        this.limit = limit;
        this.clock = clock;
        this.probes = counters.get("file_lock_probes");
        this.refused = counters.get("file_lock_leader_full");
    }

    /** As {@link FileLockMounts#greeted}; before the greeting counts for recovery. */
    void greeted(long rid, boolean takesPart, boolean recovers) {
        locked(() -> {
            mounts.greeted(rid, takesPart, recovers);
            if (!takesPart) {
                forget(rid);
            }
            judgeAll();
        });
    }

    /** All mounts of earlier leaders have greeted or were fenced. */
    void recovered() {
        locked(this::judgeAll);
    }

    /** The mount has said farewell or was fenced: its locks are free. */
    void remove(long rid) {
        locked(() -> {
            mounts.remove(rid);
            forget(rid);
            judgeAll();
        });
    }

    /**
     * Batches of other sessions are ignored.
     *
     * @throws FsException EINVAL if it has a notice that only leaders send; nothing is done then
     */
    void receive(long rid, FileLockBatch batch) throws FsException {
        for (FileLockNotice notice : batch.notices()) {
            if (notice.kind().isFromLeader()) {
                throw new FsException(Errno.EINVAL, "mount %016x has sent %s".formatted(rid, notice.kind()));
            }
        }
        locked(() -> {
            if (batch.notices().getFirst().kind() == Kind.HELLO && mounts.begin(rid, batch)) {
                forget(rid);
            }
            if (mounts.isCurrent(rid, batch)) {
                batch.notices().forEach(notice -> handle(rid, notice));
            }
        });
    }

    private void handle(long rid, FileLockNotice notice) {
        switch (notice.kind()) {
            case HELLO -> {}
            case HOLDS -> {
                // Beyond the limit, too: these locks exist.
                if (mounts.isReporting(rid)) {
                    use(rid, notice.ino());
                }
            }
            case READY -> {
                mounts.ready(rid);
                judgeAll();
            }
            case TEST, TRY, WAIT -> ask(rid, notice);
            default -> {
                SharedFile file = files.get(notice.ino());
                if (file != null) {
                    update(file, rid, notice);
                    judge(file);
                }
            }
        }
    }

    private void ask(long rid, FileLockNotice notice) {
        SharedFile known = files.get(notice.ino());
        // One entry for the request, and one for a new user.
        if (entries + (known != null && known.users.contains(rid) ? 1 : 2) > limit.getAsLong()) {
            refused.increment();
            if (!isPaused()) {
                // The limit may have been lowered: the mounts then give unused files back.
                mounts.takeCensus(limit.getAsLong());
            }
            mounts.send(rid, new FileLockNotice(Kind.FULL, notice.ino(), notice.number()));
            return;
        }
        SharedFile file = use(rid, notice.ino());
        Request request = new Request(rid, notice);
        file.requests.add(request);
        requestsOf.computeIfAbsent(request.party, _ -> new ArrayList<>(1)).add(request);
        entries++;
        wanted.add(file);
        judge(file);
    }

    private SharedFile use(long rid, long ino) {
        SharedFile file = files.computeIfAbsent(ino, SharedFile::new);
        if (!file.users.contains(rid)) {
            file.users.add(rid);
            entries++;
        }
        return file;
    }

    private void update(SharedFile file, long rid, FileLockNotice notice) {
        switch (notice.kind()) {
            case CANCEL ->
                file.requests.stream()
                        .filter(request -> request.party.rid() == rid && request.ticket == notice.number())
                        .findFirst()
                        .ifPresent(request -> drop(file, request));
            case RELEASED -> file.released(rid);
            case ANSWER -> {
                Round round = file.round;
                RangeLock found = notice.lock();
                if (round != null
                        && round.number == notice.number()
                        && round.unanswered.remove(rid)
                        && found != null
                        && round.obstacle == null) {
                    round.obstacle = new Obstacle(rid, found);
                }
            }
            case LEAVE, UNUSED -> leave(file, rid);
            default -> throw new IllegalArgumentException(notice.toString());
        }
    }

    private void leave(SharedFile file, long rid) {
        if (!file.users.remove(Long.valueOf(rid))) {
            return;
        }
        entries--;
        for (Request request : List.copyOf(file.requests)) {
            if (request.party.rid() == rid) {
                drop(file, request);
            }
        }
        file.released(rid);
        if (file.round != null) {
            file.round.unanswered.remove(rid);
        }
        if (file.users.isEmpty()) {
            files.remove(file.ino);
        }
    }

    /** All that is known of a mount's locks. If it stays, nothing is judged until it has reported them again. */
    private void forget(long rid) {
        for (SharedFile file : List.copyOf(files.values())) {
            if (file.users.contains(rid)) {
                // The mount may have been asked in its last session, and takes no part in that round any more.
                file.round = null;
                leave(file, rid);
            }
        }
    }

    private void drop(SharedFile file, Request request) {
        file.requests.remove(request);
        requestsOf.computeIfPresent(request.party, (_, all) -> all.remove(request) && all.isEmpty() ? null : all);
        entries--;
        if (file.requests.isEmpty() && file.round == null) {
            wanted.remove(file);
        }
    }

    private boolean isPaused() {
        return closed || awaitsGreetings.getAsBoolean() || !mounts.allReported();
    }

    private void judgeAll() {
        if (!isPaused()) {
            mounts.takeCensus(limit.getAsLong());
            List.copyOf(wanted).forEach(this::judge);
        }
    }

    /** Goes on with the requests of a file as far as it can without answers. */
    private void judge(SharedFile file) {
        if (isPaused() || (file.round != null && !file.round.unanswered.isEmpty())) {
            return;
        }
        Round round = file.round;
        file.round = null;
        if (file.users.size() == 1) {
            List.copyOf(file.requests).forEach(request -> answer(file, request, Kind.ALONE, null));
        } else if (round != null && file.requests.contains(round.request)) {
            conclude(file, round);
        }
        Request next = file.next();
        if (next != null) {
            probe(file, next);
        } else if (file.requests.isEmpty()) {
            wanted.remove(file);
        } else if (poll == null) {
            poll = clock.schedule("scoutfs-file-lock-poll", POLL_NANOS, () -> locked(this::poll));
        }
    }

    private void probe(SharedFile file, Request request) {
        Round round = new Round(++lastRound, request, file.users);
        file.round = round;
        for (long rid : file.users) {
            RangeLock asked = rid == request.party.rid() ? request.lock : request.lock.withOwner(RangeLock.FOREIGN);
            Kind kind = request.waits() ? Kind.PROBE : Kind.FINAL_PROBE;
            mounts.send(rid, new FileLockNotice(kind, file.ino, round.number, asked));
            probes.increment();
        }
    }

    private void conclude(SharedFile file, Round round) {
        Request request = round.request;
        Obstacle obstacle = round.obstacle;
        if (obstacle == null) {
            if (!file.hasOlderRival(request)) {
                answer(file, request, Kind.GRANT, null);
                if (request.kind != Kind.TEST) {
                    block(file, new Obstacle(request.party.rid(), request.lock));
                }
            }
        } else if (!request.waits()) {
            answer(file, request, Kind.BUSY, obstacle.lock().withOwner(RangeLock.FOREIGN));
        } else if (!round.outdated) {
            block(file, request, obstacle);
            block(file, obstacle);
        }
    }

    /** Waiters that this lock excludes need no round of their own. */
    private void block(SharedFile file, Obstacle obstacle) {
        for (Request request : List.copyOf(file.requests)) {
            if (request.waits() && request.blocker == null && obstacle.blocks(request)) {
                block(file, request, obstacle);
            }
        }
    }

    private void block(SharedFile file, Request request, Obstacle obstacle) {
        if (!request.lock.flock() && waitsFor(obstacle.party(), request.party)) {
            answer(file, request, Kind.DEADLOCK, null);
        } else {
            request.blocker = obstacle.party();
        }
    }

    /** Whether one owner waits for another, also by way of others. */
    private boolean waitsFor(Party first, Party last) {
        List<Party> open = new ArrayList<>(List.of(first));
        Set<Party> seen = new HashSet<>(open);
        while (!open.isEmpty()) {
            for (Request request : requestsOf.getOrDefault(open.removeLast(), List.of())) {
                if (request.blocker != null && !request.lock.flock() && seen.add(request.blocker)) {
                    open.add(request.blocker);
                }
            }
        }
        return seen.contains(last);
    }

    private void answer(SharedFile file, Request request, Kind kind, @Nullable RangeLock obstacle) {
        drop(file, request);
        mounts.send(request.party.rid(), new FileLockNotice(kind, file.ino, request.ticket, obstacle));
    }

    private void poll() {
        poll = null;
        for (SharedFile file : List.copyOf(wanted)) {
            if (file.round == null) {
                file.requests.forEach(request -> request.blocker = null);
                judge(file);
            }
        }
    }

    /** Whether another mount than this one waits for an answer. */
    boolean hasWaiterOtherThan(long rid) {
        lock.lock();
        try {
            return requestsOf.keySet().stream().anyMatch(party -> party.rid() != rid);
        } finally {
            lock.unlock();
        }
    }

    /** Reports and answers that requests wait for. A lock that a program holds is no demand. */
    List<Demand> demands() {
        List<Demand> demands = new ArrayList<>();
        locked(() -> {
            for (long rid : mounts.unreported()) {
                if (hasWaiterOtherThan(rid)) {
                    demands.add(new Demand(rid, mounts, () -> "its list of locked files"));
                }
            }
            mounts.fullQueues(limit.getAsLong())
                    .forEach((rid, queue) ->
                            demands.add(new Demand(rid, queue, () -> "its answers to notices of file locks")));
            for (SharedFile file : wanted) {
                Round round = file.round;
                if (round != null) {
                    round.unanswered.forEach(rid -> demands.add(new Demand(
                            rid, round, () -> "its file locks on inode " + Long.toUnsignedString(file.ino))));
                }
            }
        });
        return demands;
    }

    /** How much of the limit is used. */
    long entries() {
        lock.lock();
        try {
            return entries;
        } finally {
            lock.unlock();
        }
    }

    void close() {
        locked(() -> {
            closed = true;
            if (poll != null) {
                poll.cancel();
            }
        });
    }

    private void locked(Runnable step) {
        lock.lock();
        try {
            step.run();
            mounts.flush();
        } finally {
            lock.unlock();
        }
    }
}
