package org.scoutfs.archive.stage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.space.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.host.HostClock;

/**
 * The space of the data device that staging may take. Requests stop at the high watermark. Programs may have all but
 * {@link Volume.Space#reserveBytes}, which is left to writers; if those wait for space, they leave a reserve to recalls
 * instead. The volume reports free space as of its last commit, so what was staged since is subtracted. All threads.
 */
final class StageSpace {
    /** Mounts commit every ten seconds. */
    private static final long COMMIT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int AMPLE_FACTOR = 8;
    private static final int LITTLE_PART = 256;

    private final Volume volume;
    private final HostClock clock;
    private final Pressure pressure;
    private final ReentrantLock lock = new ReentrantLock();

    /** What was taken and may not be committed, a sum for each second, the oldest first. */
    private final Deque<Taken> recent = new ArrayDeque<>();

    private Volume.@Nullable Space space;
    private long polledNanos;

    /** Free when nothing was recent, less all that was taken since: it counts nothing twice, but misses releases. */
    private long counted;

    private record Taken(long nanos, long bytes) {}

    StageSpace(Volume volume, HostClock clock, Pressure pressure) {
        this.pressure = pressure;
        this.volume = volume;
        this.clock = clock;
    }

    /** For whom contents are staged. */
    enum Claim {
        /** A program waits for exactly these bytes. */
        AWAITED,
        /** A program is expected to read them. */
        AHEAD,
        REQUEST
    }

    /** Whether staging may take so many bytes. */
    boolean has(long bytes, Claim claim) throws FsException {
        lock.lock();
        try {
            if (available(claim, bytes, false) >= bytes || available(claim, bytes, true) >= bytes) {
                return true;
            }
            // What was released since the first of the recent stages shows only when those are committed.
            Volume.Space known = Objects.requireNonNull(space);
            if (recent.isEmpty()
                    || !pressure.expectsRoom()
                    || known.freeBytes() - leftFree(known, claim, bytes) < bytes) {
                return false;
            }
            volume.sync();
            recent.clear();
            return available(claim, bytes, true) >= bytes;
        } finally {
            lock.unlock();
        }
    }

    /** Returns how many bytes staging may take. */
    long available(Claim claim) throws FsException {
        lock.lock();
        try {
            return available(claim, 0, false);
        } finally {
            lock.unlock();
        }
    }

    /** Whether there is room for contents that were not asked for: many times, beyond twice the reserve. */
    boolean isAmple(long bytes) throws FsException {
        return has(AMPLE_FACTOR * bytes + volume.space().reserveBytes(), Claim.AHEAD);
    }

    /**
     * Returns for how many of some bytes there is {@linkplain #isAmple ample} room. A program is expected to read them,
     * and would get its files one by one. So room is demanded if little is left.
     */
    long fitAhead(long bytes) throws FsException {
        long fits = bytes;
        while (fits > 0 && !isAmple(fits)) {
            fits = fits > VolumeFile.BLOCK ? fits / 4 : 0;
        }
        if (fits < bytes && fits < volume.space().totalBytes() / LITTLE_PART && pressure.expectsRoom()) {
            demand(bytes, Claim.AWAITED);
        }
        return fits;
    }

    /** Counts bytes that are about to be staged. Returns false if they are too many. */
    boolean take(long bytes, Claim claim) throws FsException {
        lock.lock();
        try {
            if (!has(bytes, claim)) {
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

    private long available(Claim claim, long bytes, boolean poll) throws FsException {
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
        return Math.clamp(counted, known.freeBytes() - uncommitted, known.freeBytes()) - leftFree(known, claim, bytes);
    }

    /** A requested file that could never stay below the high watermark is staged as without one. */
    private long leftFree(Volume.Space known, Claim claim, long bytes) {
        long total = known.totalBytes();
        long belowHigh = (long) (total / 100.0 * pressure.requestPercent());
        return switch (claim) {
            case AWAITED -> pressure.writersWait() ? SpaceOffer.reserveBytes(total) / 4 : known.reserveBytes();
            case AHEAD -> known.reserveBytes();
            case REQUEST ->
                bytes > belowHigh ? known.reserveBytes() : Math.max(known.reserveBytes(), total - belowHigh);
        };
    }

    /** Asks the agent that releases for room, unless the device could never have so much. */
    void demand(long bytes, Claim claim) throws FsException {
        lock.lock();
        try {
            Volume.Space known = space == null ? volume.space() : space;
            if (bytes <= known.totalBytes() - known.reserveBytes()) {
                pressure.lacks(bytes, claim == Claim.AWAITED);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Demands room for contents that do not fit, and returns their failure. */
    FsException full(long bytes, Claim claim) throws FsException {
        demand(bytes, claim);
        Volume.Space now = volume.space();
        return new FsException(
                Errno.ENOSPC,
                "staging needs %s; the data device has %s free, less what was just staged, and %s are left to writers: release other files"
                        .formatted(
                                ByteSizes.humanSpaced(bytes),
                                ByteSizes.humanSpaced(now.freeBytes()),
                                ByteSizes.humanSpaced(leftFree(now, claim, bytes))));
    }
}
