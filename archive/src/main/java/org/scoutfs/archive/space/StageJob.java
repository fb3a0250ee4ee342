package org.scoutfs.archive.space;

import static org.scoutfs.archive.volume.VolumeFile.BLOCK;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.space.StagePlan.Parts;
import org.scoutfs.archive.space.StageSpace.Claim;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.FailureMark;
import org.scoutfs.libc.PageMemory;

/**
 * Stages one file part by part, and verifies each part before it is written. Not thread-safe, except for
 * {@link #noteWait}.
 *
 * <p>The job works in slices, so that a few large files cannot occupy all threads while small files wait.
 */
public final class StageJob {

    private static final long WHOLE = -1;

    private static final long PART = ArchiveStore.PART_BYTES;
    private static final int MIN_SLICE_PARTS = 32;
    private static final int MAX_SLICE_PARTS = 1024;
    /**
     * The target duration of a slice. Slices grow until they take about this long, because no parts are in flight
     * between two slices.
     */
    private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The number of parts that one recall stages of a file that would take more than half of the free space. */
    private static final int READ_AHEAD_PARTS = 4;

    private static final int ROUNDS_MAX = 3;
    /** The maximum number of attempts to write one part of a file whose data version keeps rising. */
    private static final int MAX_ATTEMPTS = 100;

    private final Staging staging;
    private final Volume volume;
    private final StageSpace space;
    private final OfflineFile planned;
    private final long ino;
    private final boolean recall;

    private volatile long wantedByte;
    private volatile boolean wanted;
    private long sliceParts = MIN_SLICE_PARTS;
    private @Nullable StagePlan plan;
    /** The data version that the offline blocks had when {@code plan} was made. */
    private long plannedVersion;
    /** The file's state when it was last read. Each slice sets it. */
    @SuppressWarnings("NullAway.Init")
    private VolumeFile.State current;

    /** The size of the copy without its holes. */
    private long storedBytes;

    /** How much room the rest of the file needed when the last slice began. */
    private long neededBytes;

    /**
     * The number of parts still to stage if only a window (a stretch of the file) is staged; else -1. A window is used
     * for a requested file that does not fit, and that a program waits for.
     */
    private long windowParts = -1;

    /** The copy that the file's {@linkplain Copy#recallMark mark} names. */
    private @Nullable Copy marked;

    /** The bytes that were staged, and that the journal lacks. */
    private long stagedBytes;

    private int rounds;
    private boolean fallbackLogged;

    /** Why a part of the file cannot be staged; null if no damage was found. */
    private @Nullable String damage;

    /** Creates a job that stages the whole file, or nothing if it does not fit. */
    public StageJob(Staging staging, OfflineFile file) {
        this(staging, file, WHOLE);
    }

    /** @param wantedByte the offset that a program waits for */
    StageJob(Staging staging, OfflineFile file, long wantedByte) {
        this.staging = staging;
        this.volume = staging.volume;
        this.space = staging.space;
        this.planned = file;
        this.ino = file.ino();
        this.wantedByte = wantedByte;
        this.recall = wantedByte != WHOLE;
    }

    /** Whether a program on this host or on another one waits for the file. */
    private boolean isAwaited() {
        return recall || windowParts >= 0;
    }

    /** Notes that a program waits for this offset, so that it is staged next. */
    void noteWait(long offset) {
        wantedByte = offset;
        wanted = true;
    }

    /** Whether a program waits for the file, including one that began to wait after the job had started. */
    boolean isWanted() {
        return wanted || isAwaited();
    }

    /** Whether the job has found offline contents, and so has read from a store. */
    boolean hasRead() {
        return storedBytes > 0;
    }

    /**
     * Stages the next slice of the file.
     *
     * @return the file's result; null if more slices are needed
     * @throws FsException if the mount has ended
     */
    public @Nullable RecallResult stageSlice() throws FsException {
        return stageSlice(() -> true);
    }

    /** @param othersWait while it is false, the slice goes on, so that its transfers do not run dry */
    @Nullable
    RecallResult stageSlice(BooleanSupplier othersWait) throws FsException {
        RecallResult held = RecallResult.heldUp(staging, planned);
        try {
            if (held != null || !advance(othersWait)) {
                return held;
            }
        } catch (DamagedObjectException e) {
            return lost(Reason.of(e), false);
        } catch (IOException e) {
            return RecallResult.unavailable(staging, planned, e);
        } catch (FsException e) {
            return RecallResult.refused(staging, e, isAwaited(), neededBytes);
        }
        if (damage != null) {
            return lost(damage, true);
        }
        staging.log.troubles().clear(ArchiveTrouble.LOST, ino);
        return new RecallResult.Staged();
    }

    private RecallResult lost(String why, boolean inPart) throws FsException {
        staging.lost.report(ino, why);
        return new RecallResult.Failed(FailureMark.LOST, why, inPart);
    }

    /** Stages all slices for {@link Staging#stageNow}, also of a file that changes a few times. */
    void stageAll() throws IOException, FsException {
        boolean done = false;
        for (int changes = 0; !done; ) {
            try {
                done = advance(() -> true) || staging.stop.getAsBoolean();
            } catch (FsException e) {
                if (e.errno() != Errno.ESTALE || !volume.isOpenable(ino) || ++changes > ROUNDS_MAX) {
                    throw e;
                }
            }
        }
        if (damage != null) {
            throw new DamagedObjectException(damage);
        }
    }

    /**
     * Stages one slice, and returns whether the job is {@linkplain RecallResult.Staged done}.
     *
     * @throws DamagedObjectException if the archive has no usable copy of the file
     * @throws IOException if the store does not answer
     * @throws FsException if the volume refuses the contents; ESTALE if the file has no name any more, or has changed
     *     and must be checked again
     */
    private boolean advance(BooleanSupplier othersWait) throws IOException, FsException {
        boolean ends = true;
        try {
            ends = advanceOpened(othersWait);
            return ends;
        } finally {
            if (stagedBytes > 0 && (ends || staging.stop.getAsBoolean())) {
                long store = marked == null ? 0 : marked.store().id();
                staging.context().journal().note(Event.Kind.RECALL, planned.user(), ino, store, stagedBytes);
                stagedBytes = 0;
            }
        }
    }

    private boolean advanceOpened(BooleanSupplier othersWait) throws IOException, FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.WRITE)) {
            VolumeFile.State state = file.state();
            if (!state.regular() || state.offline() == 0) {
                return true;
            }
            current = state;
            if (state.size() <= PART) {
                // Check the room first, because opening a small copy already reads it.
                checkRoom(file, state.offline() * BLOCK);
            }
            OfflineContents released = OfflineFile.contents(staging, ino, file, state);
            try (CopyReader source = OfflineFile.open(staging, ino, file, released, staging.stores.all());
                    Arena arena = Arena.ofConfined()) {
                return advance(file, released, source, arena, othersWait);
            }
        }
    }

    /**
     * Checks that there is room for a requested file, which is staged whole or not at all. But if a program on some
     * host waits for it, a window of half the available room is staged. The window is so large because each one costs
     * the load of a medium.
     */
    private void checkRoom(VolumeFile file, long needed) throws FsException {
        neededBytes = needed;
        if (isAwaited() || space.hasRoom(needed, Claim.REQUEST)) {
            return;
        }
        long awaited = LoadRequests.awaitedByte(file.record(LoadRequests.AWAITED_BYTE));
        if (awaited < 0) {
            throw space.demandAndFail(needed, Claim.REQUEST);
        }
        wantedByte = awaited;
        windowParts = Math.max(READ_AHEAD_PARTS, space.available(Claim.AHEAD) / 2 / PART);
        space.demand(Math.min(needed, volume.space().totalBytes() / 4), Claim.AHEAD);
    }

    private boolean advance(
            VolumeFile file, OfflineContents released, CopyReader source, Arena arena, BooleanSupplier othersWait)
            throws IOException, FsException {
        StagePlan parts = plan;
        boolean begins = parts == null;
        if (parts == null || plannedVersion != released.version()) {
            parts = new StagePlan();
            file.offline(0, Math.min(VolumeFile.wholeBlocks(source.size()), current.size()))
                    .forEach(parts::add);
            plan = parts;
            plannedVersion = released.version();
            storedBytes = source.storedBytes();
        }
        MemorySegment buffer = source.size() > PART
                ? PageMemory.allocateDense(arena, PART)
                : arena.allocate(Math.min(PART, source.size() + BLOCK & -BLOCK), BLOCK);
        // Parts may have been released behind a reader while the copy was opened, and a new plan has those too.
        long needed =
                Math.min((begins && source.size() > PART ? file.state() : current).offline() * BLOCK, storedBytes);
        checkRoom(file, needed);
        boolean inWindow = windowParts >= 0;
        boolean partial = inWindow || recall && !space.hasRoom(2 * needed, Claim.AHEAD);
        if (partial && !inWindow) {
            if (wantedByte < 0) {
                return true;
            }
            // Demand room for the next parts. The demand also makes the agent that releases learn how far programs have
            // read.
            space.demand(READ_AHEAD_PARTS * PART, Claim.AHEAD);
        }
        long limit = inWindow ? Math.min(windowParts, sliceParts) : partial ? READ_AHEAD_PARTS : sliceParts;
        long startNanos = staging.clock.nanoTime();
        for (int i = 0; i < limit; i++) {
            // A recall whose rest no longer fits ends its slice, so that the next one stages only what is awaited.
            if (i > 0
                    && !partial
                    && !othersWait.getAsBoolean()
                    && (!recall || space.available(Claim.AHEAD) >= 2 * (needed - i * PART))) {
                limit = Math.min(MAX_SLICE_PARTS, i + sliceParts);
            }
            long offset = wantedByte;
            wantedByte = -1;
            Parts next = parts.next(offset);
            if (next == null) {
                break;
            }
            if (partial && !isInWindow(next, offset, i == 0, source.size())) {
                return true;
            }
            if (staging.stop.getAsBoolean()) {
                return false;
            }
            long bytes = source.nextStored(next.first()) == next.first() ? Math.min(PART, needed) : 0;
            // A file whose staging has begun may exceed the high watermark. A small file is checked against the
            // watermark at its first part, because many begin at the same time.
            boolean isFirst = begins && i == 0;
            Claim claim = isAwaited() ? Claim.AWAITED : isFirst && needed <= 2 * PART ? Claim.REQUEST : Claim.AHEAD;
            if (bytes > 0 && !space.reserve(bytes, claim)) {
                FsException full = space.demandAndFail(bytes, claim);
                if (isAwaited() && i > 0) {
                    return true;
                }
                throw full;
            }
            // Nothing is fetched ahead of the first part that a program waits for, so that this part gets all the
            // bandwidth.
            long ahead = isFirst && offset >= 0 ? 0 : Math.min(next.end() - next.first(), limit - i) - 1;
            source.expect(next.first() + 1 + (ahead == 0 ? 0 : Math.clamp(space.available(claim) / PART, 0, ahead)));
            Parts done = stage(file, source, next, buffer);
            parts.done(done);

            windowParts -= inWindow ? 1 : 0;
        }
        if (!parts.isDone()) {
            long tookNanos = Math.max(1, staging.clock.nanoTime() - startNanos);
            sliceParts = Math.clamp(limit * SLICE_NANOS / tookNanos, MIN_SLICE_PARTS, MAX_SLICE_PARTS);
            return partial && windowParts <= 0;
        }
        return damage != null || finish(file, released, source, buffer, partial);
    }

    /** Ends a job whose plan is done. Returns false if it has to start over. */
    private boolean finish(
            VolumeFile file, OfflineContents released, CopyReader source, MemorySegment buffer, boolean partial)
            throws IOException, FsException {
        staging.stores
                .all()
                .forEach(store -> store.uses().add(ino, staging.clock.wallTime().seconds()));
        VolumeFile.State now = file.state();
        if (now.offline() > 0 && source.version() == released.version()) {
            zeroFrom(file, VolumeFile.wholeBlocks(source.size()), buffer);
            now = file.state();
        }
        if (now.offline() > 0
                && !file.offline(0, now.size()).isEmpty()
                && OfflineFile.contents(staging, ino, file, now).version() == released.version()) {
            // Blocks are offline again, so start over, unless the file does not fit: they may then have been released
            // behind its reader.
            plan = null;
            if (!partial && ++rounds >= ROUNDS_MAX) {
                throw new FsException(
                        Errno.EAGAIN,
                        Counted.of(now.offline(), "block is", "blocks are")
                                + " still offline although the whole file was staged " + rounds
                                + " times: something else releases it");
            }
            return partial;
        }
        staging.log.count(AgentCount.FILES_STAGED, 1);
        return true;
    }

    /**
     * Whether the next parts belong to the window, the stretch that is staged of a file that does not fit. A window
     * begins where a program waits, and does not wrap around to parts that were already read and released.
     */
    private boolean isInWindow(Parts next, long wanted, boolean first, long archivedBytes) {
        if (wanted >= 0 && (next.first() == wanted / PART || wanted >= archivedBytes)) {
            return true;
        }
        return (!first || wanted < 0)
                && next.first() >= Objects.requireNonNull(plan).position();
    }

    /**
     * Turns the offline blocks beyond the end of the copy into a hole or zeros. They were allocated but held no data,
     * and an interrupted release leaves them offline.
     */
    private void zeroFrom(VolumeFile file, long from, MemorySegment buffer) throws FsException, IOException {
        if (punch(file, from, VolumeFile.EVERYTHING) || from >= current.size()) {
            return;
        }
        buffer.fill((byte) 0);
        for (VolumeFile.Range range : file.offline(from, current.size())) {
            for (long at = range.from(); at < range.to(); at += buffer.byteSize()) {
                stageOffline(file, at, buffer);
            }
        }
    }

    /**
     * Stages the first of the given parts or, if they begin with a hole in the copy, that whole hole.
     *
     * @return the parts that were staged
     */
    private Parts stage(VolumeFile file, CopyReader source, Parts parts, MemorySegment buffer)
            throws IOException, FsException {
        long first = parts.first();
        long stored = source.nextStored(first);
        Parts hole = new Parts(first, Math.min(stored, parts.end()));
        if (hole.end() > first && punch(file, hole.first() * PART, hole.end() * PART)) {
            return hole;
        }
        Parts one = new Parts(first, first + 1);
        stagePart(file, source, one, buffer);
        return one;
    }

    /**
     * Turns offline blocks that held only zeros, such as those from fallocate, into a hole. Returns false if the volume
     * refuses: for files that are being executed or are protected from change, and where blocks were half staged.
     */
    private boolean punch(VolumeFile file, long from, long to) throws FsException, IOException {
        try {
            // Round up, because the file may end within its last block.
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

    /**
     * Stages one part. A damaged part fails only the programs that wait for it, and the other parts are still staged.
     */
    private void stagePart(VolumeFile file, CopyReader source, Parts part, MemorySegment buffer)
            throws IOException, FsException {
        long offset = part.first() * PART;
        MemorySegment contents;
        try {
            contents = source.readPart(part.first(), buffer);
        } catch (DamagedObjectException e) {
            damage = e.getMessage();
            int failed = volume.failWaiting(ino, offset, PART);
            staging.log.count(AgentCount.WAITS_FAILED, failed);
            staging.log.problem("cannot stage part of " + volume.name(ino) + ", "
                    + Counted.of(failed, "waiting operation fails", "waiting operations fail") + ": " + e.getMessage());
            return;
        }
        Copy from = OfflineFile.noteRead(staging, ino, source, part.first(), damage == null && !fallbackLogged);
        fallbackLogged |= source.lastDamage() != null;
        if (!from.equals(marked) && from.location().name().ino() == ino) {
            OfflineFile.markRecalled(staging, List.of(from));
            marked = from;
        }
        if (Digests.isZero(contents) && punch(file, offset, offset + PART)) {
            return;
        }
        // Pad the last block with zeros, in case the file has grown since it was copied.
        long whole = VolumeFile.wholeBlocks(contents.byteSize());
        buffer.asSlice(contents.byteSize(), whole - contents.byteSize()).fill((byte) 0);
        stageOffline(file, offset, buffer.asSlice(0, whole));
    }

    /** Writes the bytes into the offline blocks only, because staging a hole would allocate blocks for it. */
    private void stageOffline(VolumeFile file, long offset, MemorySegment bytes) throws FsException, IOException {
        forEachOffline(file, offset, offset + bytes.byteSize(), range -> {
            long count = Math.min(range.to(), current.size()) - range.from();
            if (count > 0) {
                file.stage(current.version(), range.from(), bytes.asSlice(range.from() - offset, count));
                staging.log.count(AgentCount.BYTES_STAGED, count);
                stagedBytes += count;
            }
        });
    }

    /** Brings a range of offline blocks online, at the data version of {@link #current}. */
    @FunctionalInterface
    private interface Fill {
        void fill(VolumeFile.Range offline) throws FsException;
    }

    /**
     * Calls {@code fill} for each offline range, and retries if the file changes in its online blocks, as it does with
     * each write through a mapping. The ranges are read after the data version, so no block is overwritten that another
     * thread has staged and a program has then changed.
     */
    private void forEachOffline(VolumeFile file, long from, long to, Fill fill) throws FsException, IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                for (VolumeFile.Range range : file.offline(from, to)) {
                    fill.fill(range);
                }
                return;
            } catch (FsException e) {
                // A file that has shrunk gives EINVAL, because the mount compares the range with the size first.
                boolean changed = e.errno() == Errno.ESTALE
                        || e.errno() == Errno.EINVAL && file.state().version() != current.version();
                if (!changed || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                current = file.state();
                if (OfflineFile.contents(staging, ino, file, current).version() != plannedVersion) {
                    throw new FsException(Errno.ESTALE, "it has changed while it was staged", e);
                }
            }
        }
    }
}
