package org.scoutfs.filelock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.FileLockHandler;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.LockRequest.Outcome;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.FileLockNotice.Kind;
import org.scoutfs.format.wire.RangeLock;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.ParkedWork;
import org.scoutfs.host.WaitCause;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.net.NoticeQueue;

/**
 * The file locks of one mount, which behave as those of Linux and hold against the programs of other mounts. Safe for
 * all threads.
 *
 * <p>A call that needs the leader waits for it, also one that does not wait for the lock. It ends with EINTR if its
 * thread is interrupted or its program is killed, with ENOLCK at a limit or under a leader that does not know file
 * locks, and with ENOLINK if the mount has ended.
 */
public final class FileLocks implements FileLockHandler {
    private static final System.Logger LOG = System.getLogger(FileLocks.class.getName());

    private final Scope scope;
    private final HostClock clock;
    private final Counter refused;
    private final ReentrantLock mutex = new ReentrantLock();
    private final HeldLocks ranges;
    private final LeaderSession leader;
    private final FileLockTable table;
    private final ReachWarnings warnings;
    private volatile boolean ended;

    /**
     * @param limit mount option max_file_locks
     * @param ledger null if the mount ends with this process
     */
    public FileLocks(
            NoticeQueue.Sender sender,
            Scope scope,
            LongSupplier limit,
            @Nullable Ledger ledger,
            HostClock clock,
            Counters counters) {
        this.scope = scope;
        this.clock = clock;
        this.refused = counters.get("file_lock_refused");
        this.ranges = new HeldLocks(ledger, limit);
        this.warnings = new ReachWarnings(ranges, clock);
        this.leader = new LeaderSession(
                sender,
                ledger == null ? 0 : ledger.get(Ledger.Word.GENERATION),
                scope,
                counters.get("file_lock_notices_sent"),
                warnings::reaches);
        this.table = new FileLockTable(ranges, leader, limit, clock, this::locked);
        counters.gauge("file_locks", () -> read(ranges::count));
        for (Trouble trouble : List.of(Trouble.FILE_LOCKS, Trouble.FILE_LOCKS_REFUSED)) {
            counters.troubles().watch(trouble, () -> read(() -> warnings.reason(trouble)));
        }
    }

    /**
     * Takes a lock in place of what its owner has on these bytes, as soon as it can be had. Work that can be put aside
     * is ({@link ParkedWork}), and finds the lock taken when it is done again.
     *
     * @throws FsException also EDEADLK if the holder waits for this owner
     */
    public void lock(long ino, RangeLock lock, Locker locker) throws FsException {
        FileLockEntry _ = ask(new LockRequest(ino, Kind.WAIT, lock, locker, clock.nanoTime()));
    }

    /** As {@link #lock}. @return false if another lock is in the way */
    public boolean tryLock(long ino, RangeLock lock, Locker locker) throws FsException {
        return ask(new LockRequest(ino, Kind.TRY, lock, locker, clock.nanoTime())) == null;
    }

    /** A lock that is in the way of this one; null if there is none. */
    public @Nullable FileLockEntry test(long ino, RangeLock lock, Locker locker) throws FsException {
        return ask(new LockRequest(ino, Kind.TEST, lock, locker, clock.nanoTime()));
    }

    /**
     * Gives up what the owner of the range has on its bytes, whether shared or exclusive. Does not wait.
     *
     * @throws FsException ENOLCK if that would split a lock, and there is no room for another
     */
    public void unlock(long ino, RangeLock range, Locker locker) throws FsException {
        mutex.lock();
        try {
            LockedFile file = table.find(ino);
            if (file == null) {
                return;
            }
            RangeLock own = file.around(range);
            if (own != null && own.start() < range.start() && range.end() < own.end()) {
                ranges.checkRoom(locker.uid());
            }
            if (ranges.release(file, range)) {
                released(file);
            }
        } finally {
            unlockMutex();
        }
    }

    /** A process has closed a descriptor of an open file: its locks of fcntl(2) go. Does not wait. */
    public void closed(long ino, long owner, long handle) {
        if (table.find(ino) == null) {
            return;
        }
        locked(() -> {
            LockedFile file = table.find(ino);
            if (file == null) {
                return;
            }
            for (LockedFile.Held held : file.held) {
                if (held.locker.handle() == handle) {
                    held.closed = true;
                    held.closedNanos = clock.nanoTime();
                }
            }
            if (ranges.release(file, held -> !held.lock.flock() && held.lock.owner() == owner)) {
                released(file);
            }
        });
    }

    /** An open file has ended: the locks that were taken through it go. Does not wait. */
    public void released(long ino, long handle) {
        released(ino, handle, Long.MAX_VALUE);
    }

    /** As the other, where the handle may be another open file's by now: locks from later calls stay. */
    public void released(long ino, long handle, long serial) {
        if (table.find(ino) == null) {
            return;
        }
        locked(() -> {
            LockedFile file = table.find(ino);
            if (file != null
                    && ranges.release(file, held -> held.locker.handle() == handle && held.locker.serial() < serial)) {
                released(file);
            }
        });
    }

    private void released(LockedFile file) {
        warnings.used();
        table.released(file);
    }

    /** What the programs of this mount hold and wait for. */
    public List<FileLockEntry> list() {
        List<FileLockEntry> entries = new ArrayList<>();
        locked(() -> {
            for (LockedFile file : table.all()) {
                file.held.forEach(held -> entries.add(new FileLockEntry(file.ino, held.lock, held.locker, false)));
                file.requests.stream()
                        .filter(LockRequest::waits)
                        .forEach(request ->
                                entries.add(new FileLockEntry(file.ino, request.lock, request.locker, true)));
            }
        });
        return entries;
    }

    public Reach reach() {
        return leader.reach();
    }

    public Scope scope() {
        return scope;
    }

    /** Whether this mount keeps its locks to itself. */
    public boolean isLocal() {
        return read(leader::isLocal);
    }

    /** Whether the kernel module leads. */
    public boolean hasOldLeader() {
        return read(leader::hasOldLeader);
    }

    /** The kernel keeps the locks of this mount's programs, whatever the options say. The other mounts are told. */
    public void makeLocal() {
        locked(() -> {
            if (leader.makeLocal()) {
                table.beginSession();
            }
        });
    }

    /** The mount ends: waits end, and no further lock is taken. May be repeated. */
    public void shutdown() {
        locked(() -> {
            ended = true;
            for (LockedFile file : table.all()) {
                List.copyOf(file.requests).forEach(request -> table.fail(request, ended()));
            }
        });
    }

    /** After {@link #shutdown}: gives up the locks that programs have left behind. */
    public void releaseAll() {
        locked(() -> {
            for (LockedFile file : table.all()) {
                if (ranges.release(file, _ -> true)) {
                    table.released(file);
                }
            }
        });
    }

    /** Whether the mount has ended, so that other hosts may have its locks. */
    public boolean hasEnded() {
        return ended;
    }

    @Override
    public void connected(long term, boolean capable) {
        locked(() -> {
            if (leader.connected(term, capable)) {
                table.beginSession();
            }
        });
    }

    @Override
    public void receive(FileLockBatch batch) throws FsException {
        for (FileLockNotice notice : batch.notices()) {
            if (!notice.kind().isFromLeader()) {
                throw new FsException(Errno.EINVAL, "the leader has sent " + notice.kind());
            }
        }
        locked(() -> {
            for (FileLockNotice notice : leader.isCurrent(batch) ? batch.notices() : List.<FileLockNotice>of()) {
                if (notice.kind() == Kind.CENSUS) {
                    leader.census(notice.number());
                    table.setLeaderLimit(notice.ino());
                } else {
                    table.receive(notice);
                }
            }
        });
    }

    /** @return what is in the way */
    private @Nullable FileLockEntry ask(LockRequest request) throws FsException {
        submit(request);
        if (!request.outcome.isDone()) {
            await(request);
        }
        Outcome outcome = request.outcome.join();
        if (outcome.failure() != null) {
            throw reported(outcome.failure());
        }
        return outcome.obstacle();
    }

    private void submit(LockRequest request) throws FsException {
        RangeLock lock = request.lock;
        assert lock.owner() != RangeLock.FOREIGN : "a lock without an owner on inode " + request.ino;
        mutex.lock();
        try {
            if (ended) {
                throw ended();
            }
            warnings.used();
            LockedFile file = table.find(request.ino);
            RangeLock own = file == null || request.kind == Kind.TEST ? null : file.around(lock);
            if (own == null || own.exclusive() != lock.exclusive()) {
                checkRoom(request.locker);
            }
            // As flock(2) says: a shared lock goes before the exclusive one comes, or two such calls would deadlock.
            if (file != null && own != null && lock.flock() && lock.exclusive() && !own.exclusive()) {
                ranges.release(file, lock);
                table.released(file);
            }
            table.submit(request);
        } finally {
            unlockMutex();
        }
    }

    private void checkRoom(Locker locker) throws FsException {
        try {
            ranges.checkRoom(locker.uid());
        } catch (FsException e) {
            throw reported(e);
        }
    }

    private void await(LockRequest request) throws FsException {
        Runnable cancel = () -> fail(request, Errno.EINTR, "interrupted while waiting for " + request);
        if (request.waits()) {
            park(request, cancel);
        }
        CallerThread.beforeBlocking();
        try (CallerThread.Wait _ =
                CallerThread.waitFor(request.waits() ? WaitCause.FILE_LOCK : WaitCause.LEADER, request)) {
            if (!CallerThread.begin(EndsBy.KILL, cancel)) {
                cancel.run();
            }
            Outcome _ = request.outcome.get();
        } catch (InterruptedException e) {
            cancel.run();
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an outcome is no exception", e);
        } finally {
            CallerThread.end(EndsBy.KILL);
        }
    }

    private void park(LockRequest request, Runnable cancel) {
        CallerThread.Place place;
        try {
            place = CallerThread.park(cancel);
        } catch (FsException noRoom) {
            fail(request, Errno.ENOLCK, "no further program can wait for a file lock: " + noRoom.getMessage());
            return;
        }
        if (place != null) {
            var _ = request.outcome.thenAccept(outcome -> place.resume(
                    outcome.failure() == null
                            ? 0
                            : reported(outcome.failure()).errno().number()));
            throw new ParkedWork();
        }
    }

    private void fail(LockRequest request, Errno errno, String why) {
        locked(() -> table.fail(request, new FsException(errno, why)));
    }

    /** Programs see only the number, so the first refusal is logged, and each 2^n-th. */
    private FsException reported(FsException failure) {
        if (failure.errno() == Errno.ENOLCK) {
            refused.increment();
            if (Long.bitCount(refused.get()) == 1) {
                LOG.log(System.Logger.Level.WARNING, "a file lock was refused with ENOLCK: {0}", failure.getMessage());
            }
        }
        return failure;
    }

    private static FsException ended() {
        return new FsException(Errno.ENOLINK, "the mount has ended, and takes no file locks");
    }

    private <T> T read(Supplier<T> value) {
        mutex.lock();
        try {
            return value.get();
        } finally {
            mutex.unlock();
        }
    }

    private void locked(Runnable step) {
        mutex.lock();
        try {
            step.run();
        } finally {
            unlockMutex();
        }
    }

    private void unlockMutex() {
        try {
            leader.flush();
        } finally {
            mutex.unlock();
        }
    }
}
