package org.scoutfs.archive.stage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.StageSpace.Claim;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.stores.CopyAccess;
import org.scoutfs.archive.stores.CopyReader;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Stages one file, part by part, each verified before it is written. One thread at a time; {@link #want} by any.
 *
 * <p>It works in slices, so that a few large files do not keep all threads from the small ones.
 */
final class StageJob {
    /** No program waits: all of the file is staged, or nothing if it does not fit. */
    static final long WHOLE = -1;

    private static final int BLOCK = 4096;
    private static final long PART = ArchiveStore.PART_BYTES;
    private static final int MIN_SLICE_PARTS = 32;
    private static final int MAX_SLICE_PARTS = 1024;
    /** No parts are in flight between two slices. So slices grow until they take about this time. */
    private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Of a file that would take more than half of the free space, a recall brings so many parts. */
    private static final int READ_AHEAD_PARTS = 4;

    private static final int ROUNDS_MAX = 3;
    /** At one part of a file whose version keeps rising. */
    private static final int MAX_ATTEMPTS = 100;

    private static final long END_OF_ANY_FILE = Long.MAX_VALUE & -BLOCK;

    /** How a slice ended. */
    enum Outcome {
        /** Nothing is offline that the archive has, or that is waited for and has room. */
        DONE,
        /** There is more to do. */
        AGAIN,
        STOPPED
    }

    private final Volume volume;
    private final Sources sources;
    private final StoreSet stores;
    private final CopyAccess access;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final StageSpace space;
    private final long ino;
    private final boolean recall;

    private volatile long wantedByte;
    private volatile boolean wanted;
    private long sliceParts = MIN_SLICE_PARTS;
    private @Nullable StagePlan plan;
    /** The version that the offline blocks are of. */
    private long plannedVersion;
    /** The file as it was seen last; set by each slice. */
    @SuppressWarnings("NullAway.Init")
    private VolumeFile.State current;

    /** Of the parts of the object that are no holes. */
    private long storedBytes;

    private long neededBytes;

    /** Of a requested file that does not fit and that a program waits for, the parts that are still to come. */
    private long windowParts = -1;

    /** In a window, the part after the last one that was staged. */
    private long windowEnd;

    private int rounds;
    private @Nullable String damage;

    /** @param wantedByte what a program waits for, or {@link #WHOLE} */
    StageJob(Staging staging, long ino, long wantedByte) {
        this.volume = staging.volume;
        this.sources = staging.sources();
        this.stores = staging.stores();
        this.access = staging.access;
        this.space = staging.space;
        this.clock = staging.clock;
        this.log = staging.log;
        this.stop = staging.stop;
        this.ino = ino;
        this.wantedByte = wantedByte;
        this.recall = wantedByte != WHOLE;
    }

    long ino() {
        return ino;
    }

    /** Whether a program waits for the file. */
    boolean isRecall() {
        return recall;
    }

    /** Whether a program on this host or on another one waits for the file. */
    boolean isAwaited() {
        return recall || windowParts >= 0;
    }

    /** A program waits for this place. */
    void want(long offset) {
        wantedByte = offset;
        wanted = true;
    }

    /** Whether a program waits for the file, also one that has come after the job began. */
    boolean isWanted() {
        return wanted || isAwaited();
    }

    /** Whether it has found offline contents, and so has read a store. */
    boolean hasRead() {
        return storedBytes > 0;
    }

    /** How much room the rest of the file took when the last slice began. */
    long neededBytes() {
        return neededBytes;
    }

    /** Why some of it cannot be staged; null if all can. */
    @Nullable
    String damage() {
        return damage;
    }

    /**
     * Does some of the work.
     *
     * @throws DamagedObjectException if the archive has nothing of it
     * @throws IOException if the store does not answer
     * @throws FsException if the volume does not take it; ESTALE if the file has no name any more, or has changed, and
     *     then it is to be looked at again
     */
    Outcome slice() throws IOException, FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.WRITE)) {
            VolumeFile.State state = file.state();
            if (!state.regular() || state.offline() == 0) {
                return Outcome.DONE;
            }
            current = state;
            if (state.size() <= PART) {
                // To open a small copy is to read it.
                checkRoom(file, state.offline() * BLOCK);
            }
            OfflineContents released = sources.released(ino, file, state);
            try (CopyReader source = sources.open(ino, file, released, access);
                    Arena arena = Arena.ofConfined()) {
                return slice(file, released, source, arena);
            }
        }
    }

    /**
     * A requested file comes whole or not at all. But if a program on some host waits for it, as much comes as half of
     * the room takes: each window costs the load of a medium.
     */
    private void checkRoom(VolumeFile file, long needed) throws FsException {
        neededBytes = needed;
        if (isAwaited() || space.has(needed, Claim.REQUEST)) {
            return;
        }
        long awaited = LoadRequests.awaitedByte(file.record(LoadRequests.AWAITED_BYTE));
        if (awaited < 0) {
            throw space.full(needed, Claim.REQUEST);
        }
        wantedByte = awaited;
        windowParts = Math.max(READ_AHEAD_PARTS, space.available(Claim.AHEAD) / 2 / PART);
        space.demand(Math.min(needed, volume.space().totalBytes() / 4), Claim.AHEAD);
    }

    private Outcome slice(VolumeFile file, OfflineContents released, CopyReader source, Arena arena)
            throws IOException, FsException {
        StagePlan parts = plan;
        boolean begins = parts == null;
        if (parts == null || plannedVersion != released.version()) {
            parts = new StagePlan(PART);
            file.offline(0, Math.min(VolumeFile.wholeBlocks(source.size()), current.size()))
                    .forEach(parts::add);
            plan = parts;
            plannedVersion = released.version();
            storedBytes = source.storedBytes();
        }
        MemorySegment buffer = arena.allocate(Math.min(PART, source.size() + BLOCK & -BLOCK), BLOCK);
        long needed = Math.min(current.offline() * BLOCK, storedBytes);
        checkRoom(file, needed);
        boolean inWindow = windowParts >= 0;
        boolean partial = inWindow || recall && !space.has(2 * needed, Claim.AHEAD);
        if (partial && !inWindow) {
            if (wantedByte < 0) {
                return Outcome.DONE;
            }
            // So the agent that releases learns how far programs have read.
            space.demand(READ_AHEAD_PARTS * PART, Claim.AHEAD);
        }
        long limit = inWindow ? Math.min(windowParts, sliceParts) : partial ? READ_AHEAD_PARTS : sliceParts;
        long startNanos = clock.nanoTime();
        for (int i = 0; i < limit; i++) {
            long offset = wantedByte;
            wantedByte = -1;
            StagePlan.Parts next = parts.next(offset);
            if (next == null) {
                break;
            }
            if (partial && !isInWindow(next, offset, i == 0, source.size())) {
                return Outcome.DONE;
            }
            if (stop.getAsBoolean()) {
                return Outcome.STOPPED;
            }
            long bytes = source.nextStored(next.first()) == next.first() ? Math.min(PART, needed) : 0;
            // A file that has begun may go beyond the high watermark. Many small ones begin at the same time.
            boolean isFirst = begins && i == 0;
            Claim claim = isAwaited() ? Claim.AWAITED : isFirst && needed <= 2 * PART ? Claim.REQUEST : Claim.AHEAD;
            if (bytes > 0 && !space.take(bytes, claim)) {
                FsException full = space.full(bytes, claim);
                if (isAwaited() && i > 0) {
                    return Outcome.DONE;
                }
                throw full;
            }
            // The part that a program waits for first has the link to itself.
            long ahead = isFirst && offset >= 0 ? 0 : Math.min(next.end() - next.first(), limit - i) - 1;
            source.expect(next.first() + 1 + (ahead == 0 ? 0 : Math.clamp(space.available(claim) / PART, 0, ahead)));
            StagePlan.Parts done = stage(file, source, next, buffer);
            parts.done(done);
            windowEnd = done.end();
            windowParts -= inWindow ? 1 : 0;
        }
        if (!parts.isDone()) {
            long tookNanos = Math.max(1, clock.nanoTime() - startNanos);
            sliceParts = Math.clamp(limit * SLICE_NANOS / tookNanos, MIN_SLICE_PARTS, MAX_SLICE_PARTS);
            return partial && windowParts <= 0 ? Outcome.DONE : Outcome.AGAIN;
        }
        if (damage != null) {
            return Outcome.DONE;
        }
        stores.used(ino, clock.wallTime().seconds());
        VolumeFile.State now = file.state();
        if (now.offline() > 0 && source.version() == released.version()) {
            zeroFrom(file, VolumeFile.wholeBlocks(source.size()), buffer);
            now = file.state();
        }
        if (now.offline() > 0
                && !file.offline(0, now.size()).isEmpty()
                && sources.released(ino, file, now).version() == released.version()) {
            // What a program has read may have been released behind it.
            return partial ? Outcome.DONE : onceMore(now);
        }
        log.count(AgentCount.FILES_STAGED, 1);
        return Outcome.DONE;
    }

    /** A window begins where a program waits, and does not wrap around to parts that were read and released. */
    private boolean isInWindow(StagePlan.Parts next, long wanted, boolean first, long archivedBytes) {
        if (wanted >= 0 && (next.first() == wanted / PART || wanted >= archivedBytes)) {
            return true;
        }
        return (!first || wanted < 0) && next.first() >= windowEnd;
    }

    /** Blocks that were allocated beyond the end held nothing. A release that was cut short leaves them offline. */
    private void zeroFrom(VolumeFile file, long from, MemorySegment buffer) throws FsException, IOException {
        if (punch(file, from, END_OF_ANY_FILE) || from >= current.size()) {
            return;
        }
        buffer.fill((byte) 0);
        for (VolumeFile.Range range : file.offline(from, current.size())) {
            for (long at = range.from(); at < range.to(); at += buffer.byteSize()) {
                stageOffline(file, at, buffer);
            }
        }
    }

    /** It was released while it was staged. */
    private Outcome onceMore(VolumeFile.State state) throws FsException {
        plan = null;
        if (++rounds < ROUNDS_MAX) {
            return Outcome.AGAIN;
        }
        throw new FsException(
                Errno.EAGAIN,
                Counted.of(state.offline(), "block is", "blocks are") + " offline although all was staged " + rounds
                        + " times: something else releases it");
    }

    /** The first part of some, or all those that begin them and are one hole in the archive. @return which ones */
    private StagePlan.Parts stage(VolumeFile file, CopyReader source, StagePlan.Parts parts, MemorySegment buffer)
            throws IOException, FsException {
        long first = parts.first();
        long stored = source.nextStored(first);
        StagePlan.Parts hole = new StagePlan.Parts(first, Math.min(stored, parts.end()));
        if (hole.end() > first && punch(file, hole.first() * PART, hole.end() * PART)) {
            return hole;
        }
        StagePlan.Parts one = new StagePlan.Parts(first, first + 1);
        stagePart(file, source, one, buffer);
        return one;
    }

    /**
     * Offline blocks that held nothing but zeros, as those that fallocate gave ahead, become a hole. Not possible for
     * files that are executed or protected from change, and where blocks were half staged.
     */
    private boolean punch(VolumeFile file, long from, long to) throws FsException, IOException {
        try {
            // the file may end within its last block
            forEachOffline(
                    file,
                    from,
                    to,
                    range -> file.punch(
                            current.version(), range.from(), VolumeFile.wholeBlocks(range.to()) - range.from()));
            return true;
        } catch (FsException e) {
            if (e.errno() == Errno.ESTALE) {
                throw e;
            }
            return false;
        }
    }

    /** One damaged part does not keep the others from being staged. */
    private void stagePart(VolumeFile file, CopyReader source, StagePlan.Parts part, MemorySegment buffer)
            throws IOException, FsException {
        long offset = part.first() * PART;
        MemorySegment contents;
        try {
            contents = source.readPart(part.first(), buffer);
        } catch (DamagedObjectException e) {
            damage = e.getMessage();
            int failed = volume.failWaiting(ino, offset, PART);
            log.count(AgentCount.WAITS_FAILED, failed);
            log.problem("cannot stage part of " + volume.name(ino) + ", "
                    + Counted.of(failed, "waiting operation fails", "waiting operations fail") + ": " + e.getMessage());
            return;
        }
        Copy from = Objects.requireNonNull(source.last());
        from.store().staged().add(from.place(), part.first(), clock.wallTime().seconds());
        if (StoredObject.isZero(contents) && punch(file, offset, offset + PART)) {
            return;
        }
        // if the file has grown since, what follows in this block is zero
        long whole = VolumeFile.wholeBlocks(contents.byteSize());
        buffer.asSlice(contents.byteSize(), whole - contents.byteSize()).fill((byte) 0);
        stageOffline(file, offset, buffer.asSlice(0, whole));
    }

    /** Only what is offline: staging would give blocks to holes. */
    private void stageOffline(VolumeFile file, long offset, MemorySegment bytes) throws FsException, IOException {
        forEachOffline(file, offset, offset + bytes.byteSize(), range -> {
            long count = Math.min(range.to(), current.size()) - range.from();
            if (count > 0) {
                file.stage(current.version(), range.from(), bytes.asSlice(range.from() - offset, count));
                log.count(AgentCount.BYTES_STAGED, count);
            }
        });
    }

    /** Brings offline blocks online, at the version of {@link #current}. */
    @FunctionalInterface
    private interface Fill {
        void fill(VolumeFile.Range offline) throws FsException;
    }

    /**
     * Goes on if the file changes in blocks that are online, as it does with each store through a mapping. The ranges
     * are read after the version: so no block is overwritten that another thread has staged and a program has changed.
     */
    private void forEachOffline(VolumeFile file, long from, long to, Fill fill) throws FsException, IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                for (VolumeFile.Range range : file.offline(from, to)) {
                    fill.fill(range);
                }
                return;
            } catch (FsException e) {
                // the mount compares the range with the size first: a file that has shrunk gives EINVAL
                boolean changed = e.errno() == Errno.ESTALE
                        || e.errno() == Errno.EINVAL && file.state().version() != current.version();
                if (!changed || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                current = file.state();
                if (sources.released(ino, file, current).version() != plannedVersion) {
                    throw new FsException(Errno.ESTALE, "it has changed while it was staged", e);
                }
            }
        }
    }
}
