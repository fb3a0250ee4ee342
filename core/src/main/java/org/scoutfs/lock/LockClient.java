package org.scoutfs.lock;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.LockMessageHandler;
import org.scoutfs.client.LockService;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * The mount's cluster locks, spec/cluster/locks.md#cluster-locks. A lock that is already granted costs one
 * compare-and-set to take and one to give back, without allocation, through {@link #lockInode}, {@link #lockIndex} or
 * {@link #lock} with a constant range. Everything else waits for the server: a {@link CallerThread} is told before.
 *
 * <p>Locks must be taken in the order of spec/cluster/locks.md#order-of-taking-locks and never while the thread holds
 * the transaction (EDEADLK). A thread that holds no cluster lock waits when the lock it asks for is about to be taken
 * away, so that other mounts get their turn; one that holds some does not, so nested use of one lock cannot deadlock. A
 * user of READ must not ask for WRITE of the same range.
 *
 * <p>Safe for all threads.
 */
public final class LockClient {
    private final LockService service;
    private final HostClock clock;
    private final LockTable table;
    private final RecentLocks recent;
    private final LockMessages messages;

    private final AtomicLong generations = new AtomicLong();
    /** How many uses of locks each thread has. */
    private final ThreadLocal<Uses> uses = ThreadLocal.withInitial(Uses::new);

    private final LockCounters count;
    private final ExpectedWrites expectedWrites = new ExpectedWrites();

    private volatile LockInvalidator invalidator = LockInvalidator.NONE;
    private volatile LockTransactions transactions = NoTransactions.INSTANCE;
    private volatile ToLongFunction<Key> lastHolder = start -> 0;
    private volatile BooleanSupplier alone = () -> true;
    private volatile long turnNanos;
    private volatile boolean shutdown;

    private static final class Uses {
        int count;
        boolean admitted;
    }

    /** Before there are any. */
    private enum NoTransactions implements LockTransactions {
        INSTANCE;

        @Override
        public long transSeq() {
            return 0;
        }

        @Override
        public boolean heldByThisThread() {
            return false;
        }

        @Override
        public void commitAndWait(long transSeq) {}
    }

    /**
     * @param idleCount granted locks kept although nobody uses them, 32..100000; above it each new lock sends an old
     *     one back
     */
    public LockClient(LockService service, Host host, Counters counters, int idleCount) {
        this.service = service;
        this.clock = host.clock();
        this.count = new LockCounters(counters);
        this.table = new LockTable(this, count, counters, idleCount);
        this.recent = table.recent();
        this.messages = new LockMessages(this, host, counters);
    }

    /** Told before the server is answered when a lock is taken away. Set once, before the client starts. */
    public void setInvalidator(LockInvalidator invalidator) {
        this.invalidator = invalidator;
    }

    /** The transactions that changes under these locks go into. Set once, before the client starts. */
    public void setTransactions(LockTransactions transactions) {
        this.transactions = transactions;
    }

    /**
     * Says from which mount a lock was taken last, by the start of its range; 0: not known here, which is so wherever
     * this mount does not lead.
     */
    public void setLastHolder(ToLongFunction<Key> newLastHolder) {
        lastHolder = newLastHolder;
    }

    /** Says whether the volume has no other mount. Set once, before the client starts. */
    public void setAlone(BooleanSupplier newAlone) {
        alone = newAlone;
    }

    /** Whether no other mount is there that could want a lock. Does not wait. */
    public boolean isAlone() {
        return alone.getAsBoolean();
    }

    /** 0 if it is not known. */
    long lastHolder(LockRange range) {
        return lastHolder.applyAsLong(range.start());
    }

    /** Changes the number of idle locks kept, 32..100000; takes effect one lock at a time. */
    public void setIdleCount(int idleCount) {
        table.idle().setLimit(idleCount);
    }

    /**
     * Keeps a lock that was just granted for so long, as long as it is in steady use; at first it goes as soon as its
     * users let it. Handing a lock over costs a commit, some ten milliseconds: mounts that all create in one directory
     * would make one file for each.
     */
    public void setTurn(long nanos) {
        turnNanos = nanos;
    }

    /** How many locks the mount has now, used or idle, for people to look at. */
    public int heldLocks() {
        int held = 0;
        for (ClusterLock lock : table.all()) {
            if (lock.mode() != LockMode.NULL) {
                held++;
            }
        }
        return held;
    }

    /** Lines of the debug file {@code client_locks}, without newlines, for people to look at. */
    public List<String> debugLines() {
        return table.all().stream().map(ClusterLock::debugLine).toList();
    }

    /** What the connection to the server is given. */
    public LockMessageHandler messages() {
        return messages;
    }

    /**
     * Waits until {@code range} is granted in {@code mode} and counts the caller as a user.
     *
     * @param mode READ, WRITE or WRITE_ONLY
     * @throws FsException EDEADLK while holding the transaction, ENOLINK after {@link #shutdown} or a forced unmount
     */
    public ClusterLock lock(LockRange range, LockMode mode) throws FsException {
        ClusterLock lock = recent.find(range.start());
        return lock != null && use(lock, mode) ? lock : await(range, mode, false);
    }

    /** As {@link #lock}, but null instead of waiting or asking the server. */
    public @Nullable ClusterLock tryLock(LockRange range, LockMode mode) throws FsException {
        checkOpen();
        ClusterLock lock = table.find(range.start());
        if (lock != null && (use(lock, mode) || (uses.get().count > 0 && useNested(lock, mode)))) {
            return lock;
        }
        count.nonBlockFail.increment();
        return null;
    }

    /**
     * As {@link #lock}, but the wait ends with EINTR when the thread is interrupted: only for the root inode during
     * mount.
     */
    public ClusterLock lockInterruptibly(LockRange range, LockMode mode) throws FsException {
        return await(range, mode, true);
    }

    /** {@link #lock} of the group of inode {@code ino}, without making the range. */
    public ClusterLock lockInode(long ino, LockMode mode) throws FsException {
        ClusterLock lock = recent.findInode(ino);
        return lock != null && use(lock, mode) ? lock : await(LockRange.inodeGroup(ino), mode, false);
    }

    /** {@link #tryLock} of the group of inode {@code ino}, without making the range. */
    public @Nullable ClusterLock tryLockInode(long ino, LockMode mode) throws FsException {
        ClusterLock lock = recent.findInode(ino);
        return lock != null && use(lock, mode) ? lock : tryLock(LockRange.inodeGroup(ino), mode);
    }

    /** Whether the group is granted in just this mode, also while it is being given up. Does not count as a use. */
    public boolean isInodeGranted(long ino, LockMode mode) {
        ClusterLock lock = table.find(LockRange.inodeGroup(ino).start());
        return lock != null && lock.mode() == mode;
    }

    /** {@link #lock} of an index group, without making the range; see {@link LockRange#index}. */
    public ClusterLock lockIndex(int type, long seq, LockMode mode) throws FsException {
        ClusterLock lock = recent.findIndex(type, seq);
        return lock != null && use(lock, mode) ? lock : await(LockRange.index(type, seq), mode, false);
    }

    /**
     * Until {@link #dismiss} the calling thread may use locks that are granted but being taken away, while
     * {@link LockInvalidator#revoke} runs: for what a revocation itself waits for, such as the kernel writing back
     * pages that were changed through a mapping (rule P4 of spec/fuse/coherence.md#revocation-step-by-step). It must
     * not hold anything that such a lock's users wait for.
     */
    public void admit() {
        uses.get().admitted = true;
    }

    /** Ends what {@link #admit} began, on the same thread. */
    public void dismiss() {
        uses.get().admitted = false;
    }

    /** Greatest refresh generation given out so far. */
    public long lastRefreshGeneration() {
        return generations.get();
    }

    /** Lock objects now, granted or wanted. */
    public int lockCount() {
        return table.idle().count();
    }

    /** Gives back all locks that nobody uses, for tests (trigger statfs_lock_purge). Does not wait. */
    public void purge() {
        for (ClusterLock lock : table.all()) {
            giveBack(lock);
        }
    }

    /**
     * From now on lock calls fail with ENOLINK and nothing is asked of the server; its invalidations are still
     * answered, without touching caches, once what the lock covers is committed
     * (spec/cluster/lock-client.md#locks-during-unmount). Nobody uses a lock any more.
     */
    public void shutdown() {
        shutdown = true;
        table.all().forEach(ClusterLock::wake);
    }

    /**
     * After the network is closed: forgets all locks and pending invalidations; whoever still waits for a lock gets
     * ENOLINK.
     */
    public void destroy() {
        shutdown = true;
        table.destroy(closed());
    }

    // ---- for the other parts of this package

    LockTable table() {
        return table;
    }

    ExpectedWrites expectedWrites() {
        return expectedWrites;
    }

    LockCounters counters() {
        return count;
    }

    long nextRefreshGeneration() {
        return generations.incrementAndGet();
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    long transSeq() {
        return transactions.transSeq();
    }

    /** The calling thread gives back a use. */
    void left() {
        count.unlock.increment();
        Uses mine = uses.get();
        if (mine.count > 0) {
            mine.count--;
        }
    }

    LockInvalidator invalidator() {
        return invalidator;
    }

    LockTransactions transactions() {
        return transactions;
    }

    long turnNanos() {
        return turnNanos;
    }

    boolean isShutdown() {
        return shutdown;
    }

    // ---- taking locks

    private boolean use(ClusterLock lock, LockMode mode) {
        if (shutdown || !lock.tryUse(mode)) {
            return false;
        }
        count.lock.increment();
        uses.get().count++;
        assert !transactions.heldByThisThread()
                : "cluster lock " + lock.range() + " taken while holding the transaction";
        return true;
    }

    private boolean useNested(ClusterLock lock, LockMode mode) {
        if (!lock.tryUseNested(mode)) {
            return false;
        }
        count.lock.increment();
        uses.get().count++;
        return true;
    }

    private ClusterLock await(LockRange range, LockMode mode, boolean interruptible) throws FsException {
        try {
            return awaitGrant(range, mode, interruptible);
        } catch (FsException e) {
            count.error.increment();
            throw e;
        }
    }

    private ClusterLock awaitGrant(LockRange range, LockMode mode, boolean interruptible) throws FsException {
        if (mode == LockMode.NULL) {
            throw new IllegalArgumentException("nobody uses a lock in mode NULL");
        }
        if (transactions.heldByThisThread()) {
            // Whoever must give the lock up may need our commit, which waits for this thread.
            throw new FsException(Errno.EDEADLK, "cluster lock " + range + " wanted while holding the transaction");
        }
        Uses mine = uses.get();
        ClusterLock lock = new LockWaiter(this, range, mode, mine.count > 0, mine.admitted, interruptible).await();
        count.lock.increment();
        mine.count++;
        recent.add(lock);
        return lock;
    }

    /** Asks the server; what comes of it is seen in the lock. */
    void request(ClusterLock lock, LockMode old, LockMode wanted) {
        assert !Thread.holdsLock(lock) : "request for " + wanted + " is sent under the monitor of " + lock;
        count.request.increment();
        try {
            service.requestLock(new LockMessage(lock.key(), 0, old, wanted));
        } catch (FsException e) {
            lock.requestFailed(e);
        }
    }

    /** Gives a granted lock back if nobody uses it. */
    void giveBack(ClusterLock lock) {
        LockMode old = lock.mode();
        if (!shutdown && lock.requestNull()) {
            request(lock, old, LockMode.NULL);
        } else {
            count.shrinkFailed.increment();
        }
    }

    private void checkOpen() throws FsException {
        if (shutdown) {
            throw closed();
        }
    }

    static FsException closed() {
        return new FsException(Errno.ENOLINK, "the mount's cluster locks are shut down");
    }
}
