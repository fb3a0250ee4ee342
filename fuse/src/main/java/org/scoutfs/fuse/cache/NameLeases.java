package org.scoutfs.fuse.cache;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.HostClock;

/**
 * Entry timeouts: the kernel keeps a name for 50 ms or a second and then asks again. No message takes a name back; a
 * revocation waits until the last one has expired (spec/fuse/coherence.md#names-with-a-lease). A timeout begins when
 * the caller applies the reply, which {@link PendingReplies} finds out. Safe for all threads.
 */
final class NameLeases {
    /** An unmount by force has to wait for no more. */
    private static final long MAX_SLEEP_NANOS = 50_000_000;

    private final KernelGroups groups;
    private final PendingReplies pending;
    private final HostClock clock;
    private final LongSupplier tickLagNanos;
    private final Counter waits;

    /** Sequence number of the last move of a name to another directory. */
    private final AtomicLong lastMove = new AtomicLong();

    private volatile boolean closed;

    /** @param tickLagNanos how far the ticks that the kernel has counted lag behind the clock */
    NameLeases(
            KernelGroups groups,
            PendingReplies pending,
            HostClock clock,
            LongSupplier tickLagNanos,
            Counters counters) {
        this.groups = groups;
        this.pending = pending;
        this.clock = clock;
        this.tickLagNanos = tickLagNanos;
        this.waits = counters.get("fuse_name_lease_waits");
    }

    /**
     * A name of a directory, existing or not, is about to be given. The window is open.
     *
     * @param tid 0 if the caller cannot be seen from here
     * @param lasting as for {@link KernelGroup#giveNames}
     * @param applied whether the caller is through with the reply; false may become true
     * @return for how long the kernel may keep it
     */
    long give(int tid, long dir, long since, boolean lasting, BooleanSupplier applied) {
        long nanos = offer(tid, dir, since, lasting);
        if (nanos == 0) {
            return 0;
        }
        pending.addName(tid, dir, nanos, applied);
        return unlessMoved(since, nanos);
    }

    /** The same for the names in a part of a listing. */
    long giveListed(long fh, int tid, long dir, long since, boolean lasting, BooleanSupplier applied) {
        long nanos = offer(tid, dir, since, lasting);
        if (nanos == 0) {
            return 0;
        }
        pending.addListing(fh, tid, dir, nanos, applied);
        return unlessMoved(since, nanos);
    }

    private long offer(int tid, long dir, long since, boolean lasting) {
        return tid == 0 || pending.isFull() ? 0 : groups.of(dir).giveNames(dir, since, lasting);
    }

    /** After the reply is pending: a move finds the reply, or the reply finds the move. */
    private long unlessMoved(long since, long nanos) {
        return lastMove.get() > since ? 0 : nanos;
    }

    /** This mount has moved a name. The kernel moves its entry with the time that it has. */
    void move(long dir, long newDir) {
        lastMove.accumulateAndGet(groups.advance(), Math::max);
        pending.move(dir, newDir);
        groups.of(dir).moveNameTo(groups.of(newDir), newDir);
    }

    /** Returns when the names of these groups have expired that were applied before. */
    void awaitExpiry(List<KernelGroup> wanted) {
        long start = ticksNow();
        long nanos = wanted.stream()
                .mapToLong(group -> group.namesLeftNanos(start))
                .max()
                .orElse(0);
        if (nanos > 0) {
            waits.increment();
        }
        for (long left = nanos; left > 0 && !closed; left = start + nanos - ticksNow()) {
            Pause.sleep(clock, Math.min(left, MAX_SLEEP_NANOS));
        }
    }

    private long ticksNow() {
        return clock.nanoTime() - tickLagNanos.getAsLong();
    }

    /** The kernel has let go: all waits end. */
    void close() {
        closed = true;
    }
}
