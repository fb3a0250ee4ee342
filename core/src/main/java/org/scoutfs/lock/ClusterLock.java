package org.scoutfs.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.host.Uninterruptibly;

/**
 * One cluster lock of this mount: the right to use a key range in a mode. Obtained from {@link LockClient}, given back
 * with {@link #unlock} by the same thread, once per successful lock call and in the mode that was asked for. Between
 * the two the granted mode satisfies the user; afterwards the object may be kept, but says nothing about the future.
 *
 * <p>Using a granted lock is one compare-and-set ({@link LockState}). Everything that is not a user coming or going
 * changes under this object's monitor. Nothing blocks under the monitor and no other lock is taken inside it but the
 * client's queue of idle locks.
 */
public final class ClusterLock extends LockState {
    /** No time of any clock. */
    static final long NEVER = Long.MIN_VALUE;

    private static final VarHandle LAST_DIRTY;

    static {
        try {
            LAST_DIRTY = MethodHandles.lookup().findVarHandle(ClusterLock.class, "lastDirtyTransSeq", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final LockClient client;
    private final LockRange range;

    private volatile long writeSeq;
    private volatile long refreshGeneration;
    /** Greatest transaction that was open when a writer left: until it is committed, changes may be in memory only. */
    private volatile long lastDirtyTransSeq;

    /** Used since the sweep of idle locks came by. Races are benign. */
    private boolean accessed = true;

    /** Clock of the host at the last grant. */
    private volatile long grantedNanos;

    /** The same when the first user since then left who needed all of what was granted. */
    private volatile long firstLeftNanos = NEVER;

    /** Somebody has left who had it for writing, since it was granted. */
    private volatile boolean written;

    private volatile long bloomEpoch;
    private volatile @Nullable Object items;
    private volatile @Nullable Object attachment;

    /** A request to the server has no answer yet. */
    @GuardedBy("this")
    private boolean requestPending;

    /** Mode being given up while an invalidation runs; it is what the server still counts on. */
    @GuardedBy("this")
    private LockMode previous = LockMode.NULL;

    /** Its write seq. */
    @GuardedBy("this")
    private long previousWriteSeq;

    /** An invalidation waits for users or runs. */
    @GuardedBy("this")
    private boolean draining;

    /** The invalidation has not come to lowering the mode yet. */
    @GuardedBy("this")
    private boolean admitting;

    @GuardedBy("this")
    private final ArrayDeque<Invalidation> invalidations = new ArrayDeque<>(2);

    @GuardedBy("this")
    private final ArrayList<LockWaiter> waiters = new ArrayList<>(2);

    ClusterLock(LockClient client, LockRange range) {
        this.client = client;
        this.range = range;
    }

    public LockRange range() {
        return range;
    }

    /** Seq of the present WRITE or WRITE_ONLY grant, 0 for others; items written under it are never older. */
    public long writeSeq() {
        return writeSeq;
    }

    /**
     * Number of the present readable period: greater than 0 while the lock is readable, the same across READ to WRITE
     * and back, a new and greater one each time the lock becomes readable again; 0 when not readable. What was loaded
     * under an equal generation is still true.
     */
    public long refreshGeneration() {
        return refreshGeneration;
    }

    /** Gives back one use in {@code mode}. Must be called by the thread that locked. */
    public void unlock(LockMode mode) {
        client.left();
        if (mode.canWrite()) {
            // Before the user goes: whoever sees no users left must see this.
            wroteIn(client.transSeq());
            if (!written) {
                written = true;
            }
        }
        if (firstLeftNanos == NEVER && mode == mode()) {
            firstLeftNanos = client.nanoTime();
        }
        if (leave(mode)) {
            wake();
        }
    }

    /** Log tree epoch in which the bloom bits of this range were set last ({@code LogTreeWriter}); 0 at first. */
    public long bloomEpoch() {
        return bloomEpoch;
    }

    public void setBloomEpoch(long epoch) {
        bloomEpoch = epoch;
    }

    /** Cached items of this range; belongs to the item cache. */
    public @Nullable Object items() {
        return items;
    }

    public void setItems(@Nullable Object items) {
        this.items = items;
    }

    /** Whatever the file system ties to this lock (open map of the group); it compares {@link #writeSeq} itself. */
    public @Nullable Object attachment() {
        return attachment;
    }

    public void setAttachment(@Nullable Object attachment) {
        this.attachment = attachment;
    }

    @Override
    public synchronized String toString() {
        long now = word();
        return "lock " + range.start() + " " + LockWord.toString(now) + " waiters " + waiters.size()
                + (requestPending ? " requested" : "") + (draining ? " draining" : "");
    }

    /**
     * A line of the debug file {@code client_locks} (spec/interfaces/control-files.md#debug-files), and after it what
     * the lock waits for.
     */
    synchronized String debugLine() {
        long now = word();
        return "start %s end %s refresh_gen %d mode %d waiters: rd %d wr %d wo %d users: rd %d wr %d wo %d%s%s%s"
                .formatted(
                        range.start(),
                        range.end(),
                        refreshGeneration,
                        LockWord.mode(now).number(),
                        waiters(LockMode.READ),
                        waiters(LockMode.WRITE),
                        waiters(LockMode.WRITE_ONLY),
                        LockWord.users(now, LockMode.READ),
                        LockWord.users(now, LockMode.WRITE),
                        LockWord.users(now, LockMode.WRITE_ONLY),
                        requestPending ? " requested" : "",
                        draining ? " draining" : "",
                        invalidations.isEmpty() ? "" : " invalidations " + invalidations.size());
    }

    @GuardedBy("this")
    private int waiters(LockMode mode) {
        int count = 0;
        for (LockWaiter waiter : waiters) {
            if (waiter.mode == mode) {
                count++;
            }
        }
        return count;
    }

    // ---- the way in

    /** The fast path: counts the caller as a user if the mode is granted and nobody waits for a change. */
    boolean tryUse(LockMode mode) {
        if (!enter(mode)) {
            return false;
        }
        if (!accessed) {
            accessed = true;
        }
        return true;
    }

    /**
     * As {@link #tryUse} also while an invalidation waits, for a thread that holds locks: it may hold this one, and the
     * invalidation would wait for it.
     */
    synchronized boolean tryUseNested(LockMode mode) {
        return enterIfGranted(mode);
    }

    /** Decides, and enters {@code waiter} among those who wait unless it need not. */
    @GuardedBy("this")
    LockStep want(LockWaiter waiter) {
        assert !waiter.done : "a wait that is over goes on: " + this;
        if (isDead()) {
            return LockStep.GONE;
        }
        if ((waiter.nested || !draining || waiter.admitted && admitting) && enterIfGranted(waiter.mode)) {
            waiter.done = true;
            waiters.remove(waiter);
            attend();
            return LockStep.USE;
        }
        if (!waiters.contains(waiter)) {
            waiters.add(waiter);
            attend();
        }
        // An invalidation comes first: the server counts on it, and grants nothing before.
        if (requestPending || draining) {
            return LockStep.WAIT;
        }
        requestPending = true;
        return LockStep.REQUEST;
    }

    @GuardedBy("this")
    void giveUp(LockWaiter waiter) {
        waiters.remove(waiter);
        attend();
    }

    synchronized void requestFailed(FsException failure) {
        requestPending = false;
        for (LockWaiter waiter : waiters) {
            waiter.done = true;
            waiter.failure = failure;
        }
        waiters.clear();
        attend();
        notifyAll();
    }

    // ---- messages

    /**
     * The server granted {@code mode}. All waiters it satisfies become users here and now: an invalidation that is
     * right behind the grant must not take the lock from them before they have run, or two mounts starve each other
     * (spec/cluster, R91).
     *
     * @throws FsException if nothing was asked for
     */
    synchronized void granted(LockMode mode, long seq, LockInvalidator audit) throws FsException {
        LockMode before = mode();
        if (!requestPending) {
            throw new FsException(Errno.EIO, "grant of " + mode + " that nobody asked for: " + this);
        }
        assert !isDead() : "a request was pending for " + this;
        requestPending = false;
        // The server grants only after it was answered.
        previous = LockMode.NULL;
        audit.granted(this, before, mode);
        writeSeq = seq;
        if (!mode.canRead()) {
            refreshGeneration = 0;
        } else if (!before.canRead()) {
            refreshGeneration = client.nextRefreshGeneration();
        }
        written = false;
        grantedNanos = client.nanoTime();
        firstLeftNanos = NEVER;
        setMode(mode);
        assert LockInvariants.seqsFitMode(this);
        accessed = true;
        for (int i = 0; i < waiters.size(); ) {
            LockWaiter waiter = waiters.get(i);
            if (enterIfGranted(waiter.mode)) {
                waiter.done = true;
                waiters.remove(i);
            } else {
                i++;
            }
        }
        attend();
        notifyAll();
    }

    /** The server has granted {@code mode} to a predecessor of this mount. The lock is new. */
    synchronized void inherit(LockMode mode, long seq) {
        writeSeq = seq;
        refreshGeneration = mode.canRead() ? client.nextRefreshGeneration() : 0;
        setMode(mode);
        assert LockInvariants.seqsFitMode(this);
    }

    /** Queues an invalidation; true if the caller must start a thread that works the queue off. */
    synchronized boolean enqueue(Invalidation invalidation) {
        assert !invalidation.newMode().canWrite() : "invalidation to " + invalidation.newMode() + " of " + this;
        invalidations.addLast(invalidation);
        return invalidations.size() == 1;
    }

    /** The invalidation whose turn it is; null if none is left, and then the lock may be free. */
    synchronized @Nullable Invalidation head() {
        return invalidations.peekFirst();
    }

    /**
     * An invalidation begins: from now on new users wait, but for threads that hold some lock. Returns when those
     * inside may stay in mode {@code wanted}; from then on until {@link #lower} admitted threads get in, too.
     */
    synchronized void keepOut(LockMode wanted) {
        assert isDead() || (!admitting && !invalidations.isEmpty()) : "keepOut out of turn: " + debugLine();
        draining = true;
        attend();
        Uninterruptibly.await(() -> awaitCompatible(wanted));
        admitting = true;
        notifyAll();
    }

    /**
     * Waits until all users are compatible with {@code wanted} and lowers the mode. Never raises it: a repeated
     * invalidation may find less than it names. {@link #keepOut} came before.
     *
     * @return the mode before
     */
    synchronized LockMode lower(LockMode wanted) {
        assert isDead() || (draining && admitting) : "lower without keepOut: " + debugLine();
        admitting = false;
        Uninterruptibly.await(() -> awaitCompatible(wanted));
        LockMode before = mode();
        previous = before;
        previousWriteSeq = writeSeq;
        boolean keepsReading = wanted == LockMode.READ && before.canRead();
        if (!keepsReading) {
            refreshGeneration = 0;
        }
        writeSeq = 0;
        setMode(keepsReading ? LockMode.READ : LockMode.NULL);
        assert LockInvariants.isLoweredTo(this, wanted);
        return before;
    }

    /**
     * The invalidation was answered.
     *
     * @return whether another one waits
     */
    synchronized boolean lowered() {
        assert isDead() || (draining && !admitting) : "answered without lower: " + debugLine();
        previous = LockMode.NULL;
        invalidations.pollFirst();
        draining = !invalidations.isEmpty();
        attend();
        notifyAll();
        return draining;
    }

    /**
     * What a new server is told: the mode the old one counted on, which is the one before a running invalidation
     * (spec/cluster, R74). Null if that grants nothing.
     */
    synchronized @Nullable LockMessage recoveryEntry() {
        LockMode mode = previous == LockMode.NULL ? mode() : previous;
        if (mode == LockMode.NULL) {
            return null;
        }
        return new LockMessage(key(), previous == LockMode.NULL ? writeSeq : previousWriteSeq, mode, mode);
    }

    // ---- the end

    /** Starts to give the lock back if it is granted, unused and nobody wants anything of it. */
    synchronized boolean requestNull() {
        if (isDead() || inUse() || mode() == LockMode.NULL || busy()) {
            return false;
        }
        requestPending = true;
        return true;
    }

    /** Takes the lock out of use for good if it grants nothing and nobody wants anything of it. */
    synchronized boolean tryKill() {
        return !busy() && killIfUnused();
    }

    /** Whatever its state: waiters fail, pending invalidations are forgotten. */
    synchronized void destroy(FsException reason) {
        kill();
        invalidations.clear();
        requestFailed(reason);
    }

    /** Clears the mark of use; returns whether it was set. */
    boolean wasAccessed() {
        boolean was = accessed;
        accessed = false;
        return was;
    }

    /** Lets all who wait look again. */
    synchronized void wake() {
        notifyAll();
    }

    synchronized boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    long grantedNanos() {
        return grantedNanos;
    }

    long firstLeftNanos() {
        return firstLeftNanos;
    }

    /** Whether anybody wrote under the last grant. */
    boolean isWritten() {
        return written;
    }

    long lastDirtyTransSeq() {
        return lastDirtyTransSeq;
    }

    Key key() {
        return range.start();
    }

    @GuardedBy("this")
    private boolean busy() {
        return requestPending || draining || !invalidations.isEmpty() || !waiters.isEmpty();
    }

    private synchronized void awaitCompatible(LockMode wanted) throws InterruptedException {
        while (!compatible(wanted)) {
            wait();
        }
    }

    /** Never goes back: a writer that read the seq before a commit may come here after one that read it after. */
    private void wroteIn(long transSeq) {
        for (long last = lastDirtyTransSeq; Long.compareUnsigned(last, transSeq) < 0; last = lastDirtyTransSeq) {
            if (LAST_DIRTY.compareAndSet(this, last, transSeq)) {
                return;
            }
        }
    }

    /** Sends users through the monitor exactly while somebody waits for them. */
    @GuardedBy("this")
    private void attend() {
        setAttention(draining || !waiters.isEmpty());
    }
}
