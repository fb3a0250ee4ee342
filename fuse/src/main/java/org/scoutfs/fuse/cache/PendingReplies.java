package org.scoutfs.fuse.cache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.scoutfs.host.HostClock;

/**
 * Replies that were sent and that their callers may not have applied yet. The kernel puts a reply into its caches on
 * the caller's thread, which may be long after it was sent (spec/fuse/coherence.md#names-with-a-lease).
 *
 * <p>So the last reply to each thread, and to each open directory, is <i>pending</i> here until it is known to be
 * applied: the next request has come, or the thread is seen to be through, by a revocation or by a poll of all of them
 * every {@value #POLL_MILLIS} ms. Only then the timeout of its names goes to their {@link KernelGroup}.
 *
 * <p>Safe for all threads.
 */
final class PendingReplies {
    /**
     * The kernel rounds the beginning and the end to its ticks, of 10 ms at most, and believes a name in the last one.
     */
    private static final long ROUNDING_NANOS = 20_000_000;

    /** Beyond so many pending replies names have no timeout. */
    private static final int MAX_PENDING = 1024;

    /** A caller that does not get to run for so long is not waited for any more: the cluster waits. */
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    /** From when on a caller may be stuck. */
    private static final long STALL_NANOS = 2_000_000;

    private static final int POLL_MILLIS = 100;
    private static final long PAUSE_NANOS = 100_000;

    private static final System.Logger LOG = System.getLogger(PendingReplies.class.getName());

    private final KernelGroups groups;
    private final HostClock clock;

    /** By thread id, or by {@link #keyOfListing}. */
    private final Map<Long, Pending> pending = new ConcurrentHashMap<>();

    private final AtomicBoolean polling = new AtomicBoolean();
    private volatile boolean closed;

    PendingReplies(KernelGroups groups, HostClock clock) {
        this.groups = groups;
        this.clock = clock;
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

        boolean isListing() {
            return key < 0;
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
        boolean poll() {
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

    /** Negative, so that it is no thread id. */
    private static long keyOfListing(long fh) {
        return -fh;
    }

    boolean isFull() {
        return pending.size() >= MAX_PENDING;
    }

    /**
     * A reply to a thread is about to be sent. The window is open.
     *
     * @param nameNanos the timeout of its name in {@code dir}
     * @param applied whether the caller is through with the reply; false may become true
     */
    void addName(int tid, long dir, long nameNanos, BooleanSupplier applied) {
        add(new Pending(tid, tid, dir, nameNanos, applied));
    }

    /** The same for a part of a listing that the kernel keeps, or that has lookups. Its names may have no timeout. */
    void addListing(long fh, int tid, long dir, long nameNanos, BooleanSupplier applied) {
        add(new Pending(keyOfListing(fh), tid, dir, nameNanos, applied));
    }

    /** Attributes of an inode are about to be given. The window is open. */
    void addAttributes(int tid, long ino, BooleanSupplier applied) {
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
            boolean hasThem = reply.isListing() ? reply.isIn(one -> one == parent) : reply.attributesOf == dir;
            if (hasThem && reply.tid != tid && !reply.poll()) {
                return true;
            }
        }
        return false;
    }

    private void add(Pending reply) {
        // Its time is in the group before it is gone from here.
        applied(reply.key);
        pending.put(reply.key, reply);
        pollLater();
    }

    void appliedByThread(int tid) {
        applied(tid);
    }

    void appliedListing(long fh) {
        applied(keyOfListing(fh));
    }

    private void applied(long key) {
        Pending reply = pending.get(key);
        if (reply != null) {
            reply.end();
        }
    }

    /** A name has moved: a caller that is just renewing it does so at the new place. */
    void move(long dir, long newDir) {
        pending.values().forEach(reply -> reply.move(dir, newDir));
    }

    /** Whether a caller may still be in the middle of a listing of this directory. */
    boolean isBeingListed(long dir) {
        return find(one -> one == dir).stream().anyMatch(reply -> reply.isListing() && !reply.poll());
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
        late.removeIf(Pending::isListing);
        await(late, () -> {});
    }

    private void await(List<Pending> late, Runnable help) {
        long start = clock.nanoTime();
        for (late.removeIf(Pending::poll); !late.isEmpty() && !closed; late.removeIf(Pending::poll)) {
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
            // Most need microseconds; to check one costs some ten.
            Pause.sleep(clock, PAUSE_NANOS + waited / 8);
        }
    }

    private List<Pending> find(LongPredicate directories) {
        List<Pending> found = new ArrayList<>(pending.values());
        found.removeIf(reply -> !reply.isIn(directories));
        return found;
    }

    /** So a directory that was last used yesterday is given up without any wait. */
    private void pollLater() {
        if (!polling.get() && !closed && polling.compareAndSet(false, true)) {
            clock.schedule("fuse-pending-replies", POLL_MILLIS * 1_000_000L, () -> {
                pending.values().forEach(Pending::poll);
                polling.set(false);
                if (!pending.isEmpty()) {
                    pollLater();
                }
            });
        }
    }

    /** The kernel has let go: all waits end. */
    void close() {
        closed = true;
    }
}
