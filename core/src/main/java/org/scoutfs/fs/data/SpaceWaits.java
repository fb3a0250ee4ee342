package org.scoutfs.fs.data;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.alloc.DataAllocator;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.fs.ArchiveContents.Waiting;
import org.scoutfs.fs.FileUse;
import org.scoutfs.fs.FsContext;
import org.scoutfs.fs.RenewedMark;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;

/**
 * Lets the writers of this mount wait for data blocks while an archive agent {@linkplain SpaceOffer offers} to make
 * room (docs/dev/archive-store.md#space).
 *
 * <p>A thread of its own, the watch, runs while anything waits. It reads the offer, publishes the mount's
 * {@link SpaceDemand}, commits when there may be free blocks to get, and wakes the writers. No other thread reads or
 * sets those marks: a request may hold pages in the kernel that the revocation of a lock waits for, and so must not ask
 * for the lock of the root directory.
 */
final class SpaceWaits {
    private static final long WAITING_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final long IDLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The offer that was read last counts for so long: before a write fails, and otherwise. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Blocks that other mounts hold count as free. They come only after a commit of those, so this one asks again. */
    private static final long COMMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final System.Logger LOG = System.getLogger("org.scoutfs.fs");

    private final FsContext fs;
    private final HostClock clock;
    private final OfflineWaits offline;
    private final OfflineWaits writers;
    private final FilesInUse files = new FilesInUse();
    private final AtomicLong wantedBytes = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition due = lock.newCondition();

    /** Null until {@link #start}: no writer waits before. */
    private volatile @Nullable Link link;

    @GuardedBy("lock")
    private @Nullable Thread watch;

    @GuardedBy("lock")
    private boolean called;

    private volatile boolean stopped;
    private volatile @Nullable SpaceOffer offer;
    private volatile long offerNanos;

    /** The offer under which writers have waited in vain. While it stays the same, they fail at once. */
    private volatile @Nullable SpaceOffer futile;

    private volatile long reserveBlocks;

    /** The volume may use less than its data device has. */
    private volatile long volumeBlocks = Long.MAX_VALUE;

    /** When a writer last found no space. */
    private volatile long shortNanos;

    // Only the watch uses these.
    private long stalledNanos;
    private long sizeNanos;
    private long lastFreeBlocks;
    private long committedNanos;
    private boolean reported;

    /** How the mount and the agents reach each other. */
    private record Link(SpaceMarks marks, RenewedMark demand) {}

    /** @param offline the operations that wait for offline contents */
    SpaceWaits(FsContext fs, OfflineWaits offline) {
        this.fs = fs;
        this.clock = fs.host().clock();
        this.offline = offline;
        this.writers = OfflineWaits.forSpace(fs.counters(), clock::nanoTime);
        this.offerNanos = clock.nanoTime() - RECENT_NANOS;
        this.shortNanos = clock.nanoTime() - SpaceDemand.LINGER_NANOS;
    }

    /** @param rid names the mark of this mount */
    void start(long rid, SpaceMarks marks) {
        if (fs.options().formatVersion() >= 2) {
            link = new Link(marks, new RenewedMark(clock, text -> marks.set(SpaceDemand.nameOfMount(rid), text)));
        }
    }

    /** The operations that wait for space. */
    OfflineWaits writers() {
        return writers;
    }

    /** Returns how many of this mount's blocks the writes of programs leave free. */
    long reserveBlocks() {
        return reserveBlocks;
    }

    boolean isAboveReserve() {
        return availableBlocks() > reserveBlocks;
    }

    private long availableBlocks() {
        return fs.transactions().logTree().dataAllocator().availableBlocks();
    }

    private long totalBytes() {
        return Math.min(volumeBlocks, fs.transactions().logTree().totalDataBlocks()) << DataIo.BLOCK_SHIFT;
    }

    /** Whether a write of so many bytes comes close to the reserve, with the blocks that its file is given ahead. */
    boolean isShort(long bytes) {
        long close = 2 * (SpaceOffer.reserveBytes(totalBytes()) + (DataAllocator.LARGE_BLOCKS << DataIo.BLOCK_SHIFT));
        return (availableBlocks() << DataIo.BLOCK_SHIFT) - close < bytes;
    }

    /** Whether an agent offers room, and a file with so many blocks can never be online as a whole. */
    boolean neverFits(long blocks) {
        return reserveBlocks > 0 && blocks > totalBytes() >>> DataIo.BLOCK_SHIFT;
    }

    /** Returns the use of an open file for its program to keep up to date; null if no agent would learn of it. */
    @Nullable
    FileUse track(long ino) {
        if (link == null || offer == null && clock.nanoTime() - offerNanos < RECENT_NANOS) {
            return null;
        }
        FileUse use = new FileUse(ino);
        boolean added = files.add(use, clock.nanoTime());
        call(false);
        return added ? use : null;
    }

    /**
     * Waits until a write that has found no data blocks is worth another attempt. The caller holds nothing, and may
     * leave as from {@link OfflineWaits#await}.
     *
     * @return false, at once, if no room is to be expected
     */
    boolean await(long ino, long bytes) throws FsException {
        SpaceOffer known = offer;
        boolean fresh = clock.nanoTime() - offerNanos < FRESH_NANOS;
        if (link == null || stopped || fresh && !letsWait(known)) {
            return false;
        }
        if (fresh && Objects.equals(known, futile)) {
            // The agent has to know that programs still want room.
            shortNanos = clock.nanoTime();
            call(false);
            return false;
        }
        wantedBytes.accumulateAndGet(bytes, Math::max);
        OfflineWaits.Waiter waiter = writers.register(ino, 0, OfflineWaits.WRITE);
        call(true);
        writers.await(waiter);
        return true;
    }

    private static boolean letsWait(@Nullable SpaceOffer offer) {
        return offer != null && offer.timeoutSeconds() > 0;
    }

    /** Starts the watch unless it runs. */
    private void call(boolean now) {
        lock.lock();
        try {
            called |= now;
            due.signal();
            if (watch == null && !stopped) {
                watch = fs.host().threads().virtual("space watch", this::watch);
            }
        } finally {
            lock.unlock();
        }
    }

    private void watch() {
        Link agents = Objects.requireNonNull(link);
        RenewedMark mark = agents.demand;
        try {
            do {
                try {
                    poll(isOfferDue() ? readOffer(agents.marks) : offer, mark);
                } catch (FsException e) {
                    LOG.log(System.Logger.Level.DEBUG, "the watch of space tries again: {0}", e.getMessage());
                }
            } while (pause(mark));
            mark.remove();
        } catch (FsException | InterruptedException e) {
            LOG.log(System.Logger.Level.DEBUG, "the watch of space ends with the mount: {0}", Reason.of(e));
        }
    }

    /** Returns false if the watch has nothing left to do. */
    private boolean pause(RenewedMark mark) throws InterruptedException {
        lock.lock();
        try {
            boolean waiting = writers.count() > 0;
            if (!stopped && !waiting && !reported && !isUrgent() && files.isEmpty() && !mark.isSet()) {
                watch = null;
                return false;
            }
            long nanos = waiting ? WAITING_POLL_NANOS : IDLE_POLL_NANOS;
            long left = nanos;
            while (left > 0 && !called && !stopped) {
                left = clock.awaitNanos(lock, due, left);
            }
            called = false;
            // Only pauses count: while this thread waits for the cluster, the agent does, too.
            stalledNanos = waiting ? stalledNanos + nanos - Math.max(0, left) : stalledNanos;
            return !stopped;
        } finally {
            lock.unlock();
        }
    }

    private boolean isUrgent() {
        return clock.nanoTime() - shortNanos < SpaceDemand.LINGER_NANOS;
    }

    private void poll(@Nullable SpaceOffer now, RenewedMark mark) throws FsException {
        if (!isUrgent()) {
            stalledNanos = 0;
        }
        if (writers.count() > 0) {
            serveWriters(now);
        }
        if (reported
                && (!letsWait(now)
                        || availableBlocks() << DataIo.BLOCK_SHIFT > 2 * SpaceOffer.reserveBytes(totalBytes()))) {
            reported = false;
            fs.counters().troubles().over(Trouble.NO_SPACE);
        }
        if (now == null) {
            files.clear();
            mark.remove();
            return;
        }
        List<Waiting> waiting = new ArrayList<>(writers.list(0, 0, SpaceDemand.MAX_FILES));
        waiting.addAll(offline.list(0, 0, SpaceDemand.MAX_FILES));
        List<SpaceDemand.Use> uses = files.list(waiting, clock.nanoTime());
        boolean urgent = isUrgent();
        if (writers.count() == 0) {
            wantedBytes.set(0);
        }
        // The sizes of ordinary writes do not show, so that they do not change the mark.
        long least = urgent ? SpaceOffer.reserveBytes(totalBytes()) / 2 : 0;
        SpaceDemand demand = new SpaceDemand(urgent, Math.max(least, wantedBytes.get()), uses);
        mark.update(urgent || now.active() ? demand.text() : "");
    }

    /** A lock that is used all the time is slow to go to another mount, so the offer is not read at each poll. */
    private boolean isOfferDue() {
        return clock.nanoTime() - offerNanos >= IDLE_POLL_NANOS;
    }

    /** An offer that cannot be read counts as none, so that a damaged root directory makes no writer wait. */
    private @Nullable SpaceOffer readOffer(SpaceMarks marks) {
        SpaceOffer before = offer;
        SpaceOffer now;
        try {
            now = marks.offer();
            if (now != null && (before == null || clock.nanoTime() - sizeNanos >= RECENT_NANOS)) {
                volumeBlocks = fs.cluster().totalDataBlocks();
                sizeNanos = clock.nanoTime();
            }
        } catch (FsException e) {
            LOG.log(System.Logger.Level.DEBUG, "the offer of space cannot be read: {0}", e.getMessage());
            now = null;
        }
        if (now == null || before == null || now.progress() != before.progress()) {
            stalledNanos = 0;
        }
        // An agent that has let writers time out without a word is gone, and recalls nothing.
        boolean gone = now != null && now.equals(futile) && now.obstacle().isEmpty();
        reserveBlocks = letsWait(now) && !gone ? SpaceOffer.reserveBytes(totalBytes()) >>> DataIo.BLOCK_SHIFT : 0;
        offer = now;
        offerNanos = clock.nanoTime();
        return now;
    }

    private void serveWriters(@Nullable SpaceOffer now) throws FsException {
        boolean hopeless = !letsWait(now) || Objects.equals(now, futile);
        if (hopeless) {
            // When they come back, what is known of the offer is too old to refuse them.
            writers.failRetried(Errno.ENOSPC);
        }
        if (now == null || hopeless || findsBlocks()) {
            stalledNanos = 0;
            writers.wakeAll();
            return;
        }
        shortNanos = clock.nanoTime();
        if (stalledNanos >= TimeUnit.SECONDS.toNanos(now.timeoutSeconds())) {
            futile = now;
            reported = true;
            String why = now.obstacle().isEmpty() ? "no archive agent answers" : now.obstacle();
            fs.counters().troubles().report(Trouble.NO_SPACE, why);
            LOG.log(System.Logger.Level.WARNING, "programs have waited for space in vain: {0}", why);
        }
    }

    /** The mount gets free blocks from the leader with each new transaction. */
    private boolean findsBlocks() throws FsException {
        if (isAboveReserve()) {
            return true;
        }
        long free = fs.cluster().statfs().availableBlocks()
                + fs.transactions().logTree().dataAllocator().gainedBlocks();
        if (free > reserveBlocks && (free != lastFreeBlocks || clock.nanoTime() - committedNanos >= COMMIT_NANOS)) {
            fs.transactions().renew();
            committedNanos = clock.nanoTime();
        }
        lastFreeBlocks = free;
        return isAboveReserve();
    }

    /** Fails all waits, also those to come. */
    void end() {
        stopped = true;
        writers.end();
        call(true);
    }

    /** As {@link #end}, and returns when the watch has removed the mark of this mount. */
    void stop() {
        end();
        Thread last;
        lock.lock();
        try {
            last = watch;
        } finally {
            lock.unlock();
        }
        if (last != null) {
            Uninterruptibly.await(last::join);
        }
    }
}
