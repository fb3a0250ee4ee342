package org.scoutfs.archive.stage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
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
    private static final int SLICE_PARTS = 32;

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
    private @Nullable StagePlan plan;
    /** The version that the offline blocks are of. */
    private long plannedVersion;
    /** The file as it was seen last; set by each slice. */
    @SuppressWarnings("NullAway.Init")
    private VolumeFile.State current;

    /** Of the parts of the object that are no holes. */
    private long storedBytes;

    private long neededBytes;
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

    /** A program waits for this place. */
    void want(long offset) {
        wantedByte = offset;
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
            OfflineContents released = sources.released(ino, file, state);
            try (CopyReader source = sources.open(ino, file, released, access);
                    Arena arena = Arena.ofConfined()) {
                return slice(file, released, source, arena);
            }
        }
    }

    private Outcome slice(VolumeFile file, OfflineContents released, CopyReader source, Arena arena)
            throws IOException, FsException {
        StagePlan parts = plan;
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
        neededBytes = needed;
        if (!recall && !space.has(needed)) {
            throw space.full(needed);
        }
        boolean partial = recall && !space.has(2 * needed);
        if (partial && wantedByte < 0) {
            return Outcome.DONE;
        }
        for (int i = 0; i < (partial ? READ_AHEAD_PARTS : SLICE_PARTS); i++) {
            long wanted = wantedByte;
            wantedByte = -1;
            StagePlan.Parts next = parts.next(wanted);
            if (next == null) {
                break;
            }
            if (stop.getAsBoolean()) {
                return Outcome.STOPPED;
            }
            long bytes = source.nextStored(next.first()) == next.first() ? Math.min(PART, needed) : 0;
            if (bytes > 0 && !space.take(bytes)) {
                if (recall && i > 0) {
                    return Outcome.DONE;
                }
                throw space.full(bytes);
            }
            parts.done(stage(file, source, next, buffer));
        }
        if (!parts.isDone()) {
            return partial ? Outcome.DONE : Outcome.AGAIN;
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
            return onceMore(now);
        }
        log.count(AgentCount.FILES_STAGED, 1);
        return Outcome.DONE;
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
