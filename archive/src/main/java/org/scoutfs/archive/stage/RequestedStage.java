package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.OnTapeException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.FailureMark;
import org.scoutfs.tape.cartridge.Address;

/** Stages pieces of the requests in the {@link StageQueue}, and decides which failures are for good. All threads. */
final class RequestedStage {
    private static final long COLD_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long DOWN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Staging staging;
    private final Volume volume;

    /** One request shows that a pack is cold, or a store down, for all files in it. */
    private final Backoff<String> coldObjects;

    private final Backoff<String> downStores;

    /** A batch of small files; or one file, whose job does a slice each time. */
    record Piece(List<OfflineFile> files, @Nullable StageJob job) {
        long bytes() {
            return files.stream().mapToLong(OfflineFile::bytes).sum();
        }
    }

    /** How a piece has ended. */
    sealed interface Result {
        /** All of its files are staged or gone, but for those of the pieces that are left. */
        record Staged(List<Piece> left) implements Result {}

        /** @param problem for the log; null if that is no failure, or is reported with another file */
        record Later(@Nullable String problem) implements Result {}

        /** It goes on with this cartridge. */
        record OnTape(long store, Address address) implements Result {}

        record Failed(FailureMark why) implements Result {}
    }

    RequestedStage(Staging staging) {
        this.staging = staging;
        this.volume = staging.volume;
        this.coldObjects = new Backoff<>(staging.clock, COLD_NANOS, COLD_NANOS);
        this.downStores = new Backoff<>(staging.clock, DOWN_NANOS, DOWN_NANOS);
    }

    Piece single(OfflineFile file) {
        return new Piece(List.of(file), new StageJob(staging, file.ino(), StageJob.WHOLE));
    }

    /** Whether the copies of a file were cold or out of reach a moment ago. */
    boolean isHeldUp(OfflineFile file) {
        return !file.copies().isEmpty() && (coldObjects.isPaused(file.objects()) || downStores.isPaused(file.stores()));
    }

    Result run(Piece piece) throws FsException {
        OfflineFile file = piece.files.getFirst();
        if (piece.job == null) {
            return new Result.Staged(
                    staging.small.stage(piece.files).stream().map(this::single).toList());
        }
        if (isHeldUp(file) || staging.stop.getAsBoolean()) {
            return new Result.Later(null);
        }
        try {
            if (file.simple() && !staging.space.has(file.bytes())) {
                // a job would read the store first
                return refused(staging.space.full(file.bytes()), file.ino(), file.bytes());
            }
            return slice(piece, piece.job);
        } catch (DamagedObjectException e) {
            return lost(file.ino(), String.valueOf(e.getMessage()));
        } catch (OnTapeException e) {
            return new Result.OnTape(e.store(), e.address());
        } catch (ColdObjectException e) {
            coldObjects.failed(file.objects());
            return new Result.Later(null);
        } catch (ObjectException e) {
            return new Result.Later(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            downStores.failed(file.stores());
            return new Result.Later("the store does not answer: " + Reason.of(e));
        } catch (FsException e) {
            return refused(e, file.ino(), piece.job.neededBytes());
        }
    }

    private Result slice(Piece piece, StageJob job) throws IOException, FsException {
        if (job.slice() != StageJob.Outcome.DONE) {
            return new Result.Staged(List.of(piece));
        }
        String damage = job.damage();
        if (damage != null) {
            return lost(job.ino(), damage);
        }
        staging.log.troubles().over(ArchiveTrouble.LOST, job.ino());
        return new Result.Staged(List.of());
    }

    private Result lost(long ino, String why) {
        staging.log.troubles().report(ArchiveTrouble.LOST, ino, volume.name(ino) + ": " + why);
        return failed(ino, FailureMark.LOST, why);
    }

    private Result failed(long ino, FailureMark mark, String why) {
        staging.log.problem("cannot stage " + volume.name(ino) + ", the request for it fails: " + why);
        return new Result.Failed(mark);
    }

    private Result refused(FsException e, long ino, long neededBytes) throws FsException {
        if (!volume.isAlive()) {
            throw e;
        }
        return switch (e.errno()) {
            // removed or changed: its facts show which
            case ESTALE, ENOENT -> new Result.Staged(List.of());
            case ENOSPC -> {
                Volume.Space space = volume.space();
                yield neededBytes > space.totalBytes() - space.reserveBytes()
                        ? failed(ino, FailureMark.TOO_LARGE, Failures.line(e))
                        : new Result.Later(Failures.line(e));
            }
            case EPERM, EACCES, EINVAL, EFBIG -> failed(ino, FailureMark.STAGE_REFUSED, Failures.line(e));
            default -> new Result.Later(Failures.line(e));
        };
    }
}
