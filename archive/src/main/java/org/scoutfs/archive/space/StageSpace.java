package org.scoutfs.archive.space;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.host.HostClock;

/**
 * Tracks how much space of the data device staging may use. Requests stop at the high watermark. Recalls may use all
 * but {@link Volume.Space#reserveBytes}, which is left to writers; if writers wait for space, they leave a reserve to
 * recalls instead. The volume reports free space as of its last commit, so this class subtracts what was staged since.
 * Thread-safe.
 */
final class StageSpace {
    /** The time after which staged bytes are assumed to be committed. Mounts commit every ten seconds. */
    private static final long COMMIT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int AMPLE_FACTOR = 8;
    private static final int LITTLE_PART = 256;

    private final Volume volume;
    private final HostClock clock;
    private final Pressure pressure;
    private final ReentrantLock lock = new ReentrantLock();

    /** The bytes that were staged and may not be committed yet: one sum for each second, the oldest first. */
    private final Deque<Taken> recent = new ArrayDeque<>();

    private Volume.@Nullable Space space;
    private long polledNanos;

    /**
     * An estimate of the free bytes: those at the last time that all staged bytes were committed, minus all bytes
     * reserved for staging since. It counts nothing twice, but misses releases.
     */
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
        /** A program is expected to read these bytes soon. */
        AHEAD,
        REQUEST
    }

    /** Whether there is room to stage this number of bytes. */
    boolean hasRoom(long bytes, Claim claim) throws FsException {
        lock.lock();
        try {
            if (available(claim, bytes, false) >= bytes || available(claim, bytes, true) >= bytes) {
                return true;
            }
            // Commit and check again if that may help: space released since the oldest uncommitted staging shows as
            // free only after a commit.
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

    /** Returns how many bytes may be staged now. */
    long available(Claim claim) throws FsException {
        lock.lock();
        try {
            return available(claim, 0, false);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the room as it is now, for a caller that asks about many files. */
    RecallLane.Room snapshot() throws FsException {
        Volume.Space device = volume.space();
        long free = available(Claim.AHEAD) + device.reserveBytes();
        return (bytes, program) -> {
            long wanted = program ? Math.min(bytes, ArchiveStore.PART_BYTES) : bytes;
            boolean fits = wanted <= free - leftFree(device, program ? Claim.AWAITED : Claim.REQUEST, wanted);
            if (!fits) {
                demand(device, wanted, program);
            }
            return fits;
        };
    }

    /**
     * Whether there is ample room for contents that nobody has asked for: many times their size, beyond twice the
     * reserve.
     */
    boolean isAmple(long bytes) throws FsException {
        return hasRoom(AMPLE_FACTOR * bytes + volume.space().reserveBytes(), Claim.AHEAD);
    }

    /**
     * Returns how many of the given bytes may be read ahead, because the data device has {@linkplain #isAmple ample}
     * room for them. If only few may, it demands room, because the program would otherwise get its files one by one.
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

    /** Reserves room for bytes that are about to be staged. Returns false if there is not enough. */
    boolean reserve(long bytes, Claim claim) throws FsException {
        lock.lock();
        try {
            if (!hasRoom(bytes, claim)) {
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

    /**
     * Returns how many bytes of the data device must stay free when staging for a program, a read-ahead or a request.
     */
    private long leftFree(Volume.Space known, Claim claim, long bytes) {
        return switch (claim) {
            case AWAITED ->
                pressure.writersWait() ? SpaceOffer.reserveBytes(known.totalBytes()) / 4 : known.reserveBytes();
            case AHEAD -> known.reserveBytes();
            case REQUEST -> pressure.leftFreeByRequest(known, bytes);
        };
    }

    /** Asks the agent that releases to make room, unless the bytes could never fit on the data device. */
    void demand(long bytes, Claim claim) throws FsException {
        lock.lock();
        try {
            demand(space == null ? volume.space() : space, bytes, claim == Claim.AWAITED);
        } finally {
            lock.unlock();
        }
    }

    private void demand(Volume.Space device, long bytes, boolean programWaits) {
        if (bytes <= device.totalBytes() - device.reserveBytes()) {
            pressure.noteShortage(bytes, programWaits);
        }
    }

    /** Demands room for contents that do not fit, and returns the ENOSPC exception for them. */
    FsException demandAndFail(long bytes, Claim claim) throws FsException {
        demand(bytes, claim);
        lock.lock();
        try {
            // The volume's own figure still counts as free what was staged since its last commit.
            long available = available(claim, bytes, false);
            long leftBytes = leftFree(Objects.requireNonNull(space), claim, bytes);

            return new FsException(
                    Errno.ENOSPC,
                    ("staging needs %s, but the data device has about %s free, and %s must be left to writers:"
                                    + " make room with 'scoutfs archive release' on other files")
                            .formatted(
                                    ByteSizes.humanSpaced(bytes),
                                    ByteSizes.humanSpaced(Math.max(0, available + leftBytes)),
                                    ByteSizes.humanSpaced(leftBytes)));

        } finally {
            lock.unlock();
        }
    }
}
