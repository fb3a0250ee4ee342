package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.FailureMark;

/** Runs one piece of staging work, and decides which failures are permanent. Thread-safe. */
public final class Recaller {
    /**
     * The time between two checks whether an object has been restored from cold storage, which takes minutes to hours.
     */
    private static final long COLD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Staging staging;
    private final Volume volume;

    /**
     * The objects that were just found cold. Their files are not tried for a while, because one request shows that a
     * whole pack is cold.
     */
    private final Backoff<String> coldObjects;

    /** A unit of staging work: either a batch of small files, or one file whose job stages it a slice at a time. */
    public static final class Piece {
        final List<OfflineFile> files;
        final @Nullable StageJob job;

        Piece(List<OfflineFile> files, @Nullable StageJob job) {
            this.files = files;
            this.job = job;
        }

        /** Returns the offline bytes of the piece's files; 0 if they are not known. */
        long bytes() {
            return files.stream().mapToLong(OfflineFile::bytes).sum();
        }
    }

    public Recaller(Staging staging) {
        this.staging = staging;
        this.volume = staging.volume;
        this.coldObjects = new Backoff<>(staging.clock, COLD_NANOS, COLD_NANOS);
    }

    /** Returns the piece that stages all of one file. */
    public Piece wholeFilePiece(OfflineFile file) {
        return new Piece(List.of(file), new StageJob(staging, file.ino(), StageJob.WHOLE));
    }

    /** Returns the result for a file that should not be tried now; null if it may be tried. */
    private @Nullable RecallResult heldUp(OfflineFile file) {
        if (coldObjects.isPaused(file.objects())) {
            return new RecallResult.Cold(file.objects());
        }
        List<ArchiveStore> stores = file.stores(staging.stores());
        boolean down = !stores.isEmpty() && stores.stream().allMatch(staging.stores()::isPaused);
        return down || staging.stop.getAsBoolean() ? new RecallResult.Later(null) : null;
    }

    /** Forgets which objects were cold, so that their files are tried at once. The caller has seen restores finish. */
    void forgetCold() {
        coldObjects.clear();
    }

    /**
     * Stages the next slice of a piece that has one file.
     *
     * @return the file's result; null if more slices are needed
     * @throws FsException if the mount has ended
     */
    public @Nullable RecallResult stageSlice(Piece piece) throws FsException {
        OfflineFile file = piece.files.getFirst();
        StageJob job = Objects.requireNonNull(piece.job);
        RecallResult held = heldUp(file);
        if (held != null) {
            return held;
        }
        try {
            return job.stageSlice() == StageJob.Outcome.DONE ? done(job) : null;
        } catch (DamagedObjectException e) {
            return lost(file.ino(), Reason.of(e), false);
        } catch (IOException e) {
            return unavailable(file, e);
        } catch (FsException e) {
            return refused(e, job);
        }
    }

    /**
     * Stages files that are {@linkplain OfflineFile#simple simple} together, and returns their results by inode number.
     * A file without a result needs a job: the volume has not taken it, or its copies are damaged, and only its present
     * records can show whether it has others.
     */
    public Map<Long, RecallResult> stageBatch(List<OfflineFile> files) throws FsException, IOException {
        Map<Long, RecallResult> results = new HashMap<>();
        List<OfflineFile> due = new ArrayList<>(files);
        due.removeIf(file -> results.computeIfAbsent(file.ino(), _ -> heldUp(file)) != null);
        Set<Long> staged = new SmallStaging(staging).stage(due, (file, why) -> {
            if (!(why instanceof DamagedObjectException)) {
                results.put(file.ino(), unavailable(file, why));
            }
        });
        staged.forEach(ino -> results.put(ino, new RecallResult.Staged()));
        return results;
    }

    /** Returns the result for a file whose copies cannot be read now, but may be later. */
    private RecallResult unavailable(OfflineFile file, IOException why) {
        if (why instanceof UnloadedException where) {
            return new RecallResult.Unloaded(where);
        }
        if (why instanceof ColdObjectException) {
            coldObjects.failed(file.objects());
            return new RecallResult.Cold(file.objects());
        }
        return new RecallResult.Later(why);
    }

    private RecallResult done(StageJob job) throws FsException {
        String damage = job.damage();
        if (damage != null) {
            return lost(job.ino(), damage, true);
        }
        staging.log.troubles().clear(ArchiveTrouble.LOST, job.ino());
        return new RecallResult.Staged();
    }

    private RecallResult lost(long ino, String why, boolean inPart) throws FsException {
        staging.lost.report(ino, why);
        return new RecallResult.Failed(FailureMark.LOST, why, inPart);
    }

    /**
     * Turns an error of the volume into a result. A waiting program keeps waiting after any such error: only lost
     * contents make it fail.
     */
    private RecallResult refused(FsException e, StageJob job) throws FsException {
        if (!volume.isAlive()) {
            throw e;
        }
        if (Volume.isGone(e)) {
            return new RecallResult.Changed();
        }
        if (e.errno() == Errno.ENOSPC && job.isAwaited()) {
            if (staging.space.isAmple(ArchiveStore.PART_BYTES)) {
                return new RecallResult.Later(e, true);
            }
            // Demand room, because the blocks that count as free may be held by other mounts.
            staging.space.demand(ArchiveStore.PART_BYTES, StageSpace.Claim.AWAITED);
        }
        FailureMark forGood = job.isAwaited()
                ? null
                : switch (e.errno()) {
                    case ENOSPC -> {
                        Volume.Space space = volume.space();
                        yield job.neededBytes() > space.totalBytes() - space.reserveBytes()
                                ? FailureMark.TOO_LARGE
                                : null;
                    }
                    case EPERM, EACCES, EINVAL, EFBIG -> FailureMark.STAGE_REFUSED;
                    default -> null;
                };
        return forGood == null
                ? new RecallResult.Later(e)
                : new RecallResult.Failed(forGood, Failures.reason(e), false);
    }

    /** Logs that the request for a file has failed for good. */
    public void reportFailed(long ino, RecallResult.Failed failed) {
        staging.log.problem("cannot stage " + volume.name(ino) + ", the request for it fails: " + failed.why());
    }
}
