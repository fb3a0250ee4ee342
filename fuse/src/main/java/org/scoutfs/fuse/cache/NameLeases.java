package org.scoutfs.fuse.cache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.host.HostClock;

/**
 * Entry timeouts: the kernel keeps a name for a second and then asks again. No message takes a name back; a revocation
 * waits until the last one has expired (spec/fuse/coherence.md#names-with-a-lease).
 *
 * <p>The kernel counts from when the caller applies the reply, which may be long after it was sent. So the last reply
 * to each thread, and to each open directory, is <i>pending</i> here until it is known to be applied: the next request
 * has come, or the thread is seen so, by a revocation or by a look at all of them every {@value #LOOK_MILLIS} ms. Only
 * then its time goes to its {@link KernelGroup}. Listings that the kernel keeps are pending in the same way.
 *
 * <p>Safe for all threads.
 */
final class NameLeases {
    /**
     * The kernel rounds the beginning and the end to its ticks, of 10 ms at most, and believes a name in the last one.
     */
    private static final long ROUNDING_NANOS = 20_000_000;

    /** Beyond so many pending replies names have no timeout. */
    static final int MAX_PENDING = 1024;

    /** A caller that does not get to run for so long is not waited for any more: the cluster waits. */
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    /** From when on a caller may be stuck. */
    private static final long STALL_NANOS = 2_000_000;

    private static final int LOOK_MILLIS = 100;
    private static final long PAUSE_NANOS = 100_000;

    /** An unmount by force has to wait for no more. */
    private static final long MAX_SLEEP_NANOS = 50_000_000;

    private static final System.Logger LOG = System.getLogger(NameLeases.class.getName());

    private final KernelGroups groups;
    private final HostClock clock;
    private final LongSupplier tickLagNanos;
    private final Counter waits;

    /** By thread id; those of listings by the negated number of the open directory. */
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

    private final AtomicBoolean looking = new AtomicBoolean();

    /** Sequence number of the last move of a name to another directory. */
    private final AtomicLong lastMove = new AtomicLong();

    private volatile boolean closed;

    /** @param tickLagNanos how far the ticks that the kernel has counted lag behind the clock */
    NameLeases(KernelGroups groups, HostClock clock, LongSupplier tickLagNanos, Counters counters) {
        this.groups = groups;
        this.clock = clock;
        this.tickLagNanos = tickLagNanos;
        this.waits = counters.get("fuse_name_lease_waits");
    }

    private final class Pending {
        final long key;
        final int tid;
        final long validNanos;
        final BooleanSupplier applied;

        /** The inode whose attributes it has with a timeout, 0 for none; a listing has those of all its names. */
        volatile long attributesOf;

        /** Its directory, and those that a rename may have moved its entry to. */
        private long[] directories;

        Pending(long key, int tid, long dir, long validNanos, BooleanSupplier applied) {
            this.key = key;
            this.tid = tid;
            this.directories = new long[] {dir};
            this.validNanos = validNanos;
            this.applied = applied;
        }

        synchronized boolean isIn(LongPredicate wanted) {
            return LongStream.of(directories).anyMatch(wanted);
        }

        synchronized void move(long dir, long newDir) {
            if (isIn(one -> one == dir) && !isIn(one -> one == newDir)) {
                directories = Arrays.copyOf(directories, directories.length + 1);
                directories[directories.length - 1] = newDir;
            }
        }

        /** The kernel may have begun to count only now. */
        synchronized void begin() {
            for (int i = 0; validNanos != 0 && i < directories.length; i++) {
                groups.of(directories[i]).namesLastUntil(clock.nanoTime() + validNanos + ROUNDING_NANOS);
            }
        }

        /** @return whether it is not pending any more */
        boolean look() {
            if (equals(pending.get(key)) && applied.getAsBoolean()) {
                end();
            }
            return !equals(pending.get(key));
        }

        void end() {
            begin();
            pending.remove(key, this);
        }
    }

    /** What {@link #give} knows the replies of an open directory by. */
    static long listing(long fh) {
        return -fh;
    }

    /**
     * Names of a directory, existing or not, are about to be given. The window is open.
     *
     * @param key the thread, or a {@link #listing}: its next reply shows that this one was applied
     * @param tid 0 if the caller cannot be seen from here
     * @param applied whether the caller is through with the reply; false may become true
     * @return for how long the kernel may keep them
     */
    long give(long key, int tid, long dir, long since, BooleanSupplier applied) {
        long nanos =
                tid == 0 || pending.size() >= MAX_PENDING ? 0 : groups.of(dir).giveNames(dir, since);
        if (nanos == 0) {
            return 0;
        }
        add(new Pending(key, tid, dir, nanos, applied));
        // After it is pending: a move finds this reply, or this reply finds the move.
        return lastMove.get() > since ? 0 : nanos;
    }

    /** A part of a listing is about to be given that the kernel keeps, or that has lookups. The window is open. */
    void giveListing(long fh, int tid, long dir, BooleanSupplier applied) {
        add(new Pending(listing(fh), tid, dir, 0, applied));
    }

    /** Attributes of an inode are about to be given. The window is open. */
    void giveAttributes(int tid, long ino, BooleanSupplier applied) {
        add(new Pending(tid, tid, ino, 0, applied));
        hasAttributes(tid, ino);
    }

    /** The reply that was just made pending for a thread has attributes of this inode. */
    void hasAttributes(int tid, long ino) {
        Pending reply = pending.get((long) tid);
        if (reply != null) {
            reply.attributesOf = ino;
        }
    }

    /** Whether a thread other than this one may not have applied the attributes of a directory that it was given. */
    boolean mayApplyAttributes(int tid, long dir, long parent) {
        for (Pending reply : pending.values()) {
            boolean hasThem = reply.key < 0 ? reply.isIn(one -> one == parent) : reply.attributesOf == dir;
            if (hasThem && reply.tid != tid && !reply.look()) {
                return true;
            }
        }
        return false;
    }

    private void add(Pending reply) {
        // Its time is in the group before it is gone from here.
        applied(reply.key);
        pending.put(reply.key, reply);
        lookLater();
    }

    /** The last reply with this key was applied. */
    void applied(long key) {
        Pending reply = pending.get(key);
        if (reply != null) {
            reply.end();
        }
    }

    /**
     * This mount has moved a name. The kernel moves its entry with the time that it has, and a caller that is just
     * renewing it does so at the new place.
     */
    void move(long dir, long newDir) {
        lastMove.accumulateAndGet(groups.advance(), Math::max);
        pending.values().forEach(reply -> reply.move(dir, newDir));
        groups.of(dir).moveNameTo(groups.of(newDir), newDir);
    }

    /** Whether a caller may still be in the middle of a listing of this directory. */
    boolean isBeingListed(long dir) {
        return find(one -> one == dir).stream().anyMatch(reply -> reply.key < 0 && !reply.look());
    }

    /**
     * Returns when the replies that are pending now for these directories are applied.
     *
     * @param help frees callers with a listing that may be waiting for the calling thread; run again and again
     */
    void awaitCallers(LongPredicate directories, Runnable help) {
        await(find(directories), help);
    }

    /** The same without listings, and also for attributes of these inodes. Such callers wait for nothing. */
    void awaitThreads(LongPredicate inos) {
        List<Pending> late = find(inos);
        late.removeIf(reply -> reply.key < 0);
        await(late, () -> {});
    }

    private void await(List<Pending> late, Runnable help) {
        long start = clock.nanoTime();
        for (late.removeIf(Pending::look); !late.isEmpty() && !closed; late.removeIf(Pending::look)) {
            long waited = clock.nanoTime() - start;
            if (waited > TIMEOUT_NANOS) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "thread {0} has not run for {1} s; it may see names of before when it does",
                        Integer.toString(late.getFirst().tid),
                        TIMEOUT_NANOS / 1_000_000_000);
                late.forEach(Pending::end);
                return;
            }
            if (waited > STALL_NANOS) {
                help.run();
            }
            // Most need microseconds; to look at one costs some ten.
            Pause.sleep(clock, PAUSE_NANOS + waited / 8);
        }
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

    private List<Pending> find(LongPredicate directories) {
        List<Pending> found = new ArrayList<>(pending.values());
        found.removeIf(reply -> !reply.isIn(directories));
        return found;
    }

    /** So a directory that was last used yesterday is given up without any wait. */
    private void lookLater() {
        if (!looking.get() && !closed && looking.compareAndSet(false, true)) {
            clock.schedule("fuse-name-leases", LOOK_MILLIS * 1_000_000L, () -> {
                pending.values().forEach(Pending::look);
                looking.set(false);
                if (!pending.isEmpty()) {
                    lookLater();
                }
            });
        }
    }

    /** The kernel has let go: all waits end. */
    void close() {
        closed = true;
    }
}
