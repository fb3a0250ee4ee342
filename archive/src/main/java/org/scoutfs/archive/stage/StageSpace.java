package org.scoutfs.archive.stage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * The space of the data device that staging may take: all but {@link Volume.Space#reserveBytes}, which is left to
 * writers. The volume reports free space as of its last commit, so what was staged since is subtracted. All threads.
 */
final class StageSpace {
    /** Mounts commit every ten seconds. */
    private static final long COMMIT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int AMPLE_FACTOR = 8;

    private final Volume volume;
    private final HostClock clock;
    private final ReentrantLock lock = new ReentrantLock();

    /** What was taken and may not be committed, a sum for each second, the oldest first. */
    private final Deque<Taken> recent = new ArrayDeque<>();

    private Volume.@Nullable Space space;
    private long polledNanos;

    /** Free when nothing was recent, less all that was taken since: it counts nothing twice, but misses releases. */
    private long counted;

    private record Taken(long nanos, long bytes) {}

    StageSpace(Volume volume, HostClock clock) {
        this.volume = volume;
        this.clock = clock;
    }

    /** Whether staging may take so many bytes. */
    boolean has(long bytes) throws FsException {
        lock.lock();
        try {
            return available(false) >= bytes || available(true) >= bytes;
        } finally {
            lock.unlock();
        }
    }

    /** How many bytes staging may take. */
    long available() throws FsException {
        lock.lock();
        try {
            return available(false);
        } finally {
            lock.unlock();
        }
    }

    /** Whether there is room for contents that were not asked for: many times, beyond twice the reserve. */
    boolean isAmple(long bytes) throws FsException {
        return has(AMPLE_FACTOR * bytes + volume.space().reserveBytes());
    }

    /** Counts bytes that are about to be staged. @return false if they are too many */
    boolean take(long bytes) throws FsException {
        lock.lock();
        try {
            if (!has(bytes)) {
                return false;
            }
            long now = clock.nanoTime();
            Taken last = recent.peekLast();
            boolean sameSecond = last != null && now - last.nanos < POLL_NANOS;
            if (sameSecond) {
                recent.removeLast();
            }
            recent.add(last != null && sameSecond ? new Taken(last.nanos, last.bytes + bytes) : new Taken(now, bytes));
            counted -= bytes;
            return true;
        } finally {
            lock.unlock();
        }
    }

    private long available(boolean poll) throws FsException {
        long now = clock.nanoTime();
        Volume.Space known = space;
        if (known == null || poll || now - polledNanos >= POLL_NANOS) {
            known = volume.space();
            space = known;
            polledNanos = now;
        }
        recent.removeIf(taken -> now - taken.nanos >= COMMIT_NANOS);
        if (recent.isEmpty()) {
            counted = known.freeBytes();
        }
        long uncommitted = recent.stream().mapToLong(Taken::bytes).sum();
        return Math.clamp(counted, known.freeBytes() - uncommitted, known.freeBytes()) - known.reserveBytes();
    }

    /** For contents that do not fit. */
    FsException full(long bytes) throws FsException {
        Volume.Space now = volume.space();
        return new FsException(
                Errno.ENOSPC,
                "staging needs %s; the data device has %s free, less what was just staged, and %s are left to writers: release other files"
                        .formatted(
                                ByteSizes.humanSpaced(bytes),
                                ByteSizes.humanSpaced(now.freeBytes()),
                                ByteSizes.humanSpaced(now.reserveBytes())));
    }
}
