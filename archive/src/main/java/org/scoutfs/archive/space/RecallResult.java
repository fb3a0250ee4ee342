package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreHealth;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.FailureMark;

/** The result of trying to stage one file. Its static methods decide which failures are permanent. */
public sealed interface RecallResult {
    /**
     * Staging is done: everything that the archive has of the file is online or, if the file does not fit, everything
     * that a program waits for and that has room.
     */
    record Staged() implements RecallResult {}

    /** The file was changed or removed meanwhile. */
    record Changed() implements RecallResult {}

    /**
     * The file's copy is in cold storage, and its restore is ordered.
     *
     * @param objects a key that is the same for files that wait for the same restore
     */
    record Cold(String objects) implements RecallResult {}

    /** The file's copy is on a medium that has to be loaded into a drive. */
    record Unloaded(UnloadedException where) implements RecallResult {}

    /**
     * The queue for stores with media, a {@link RecallLane}, has taken over the file, and will end its stage request.
     */
    record InLane() implements RecallResult {}

    /**
     * The file cannot be staged now, and is retried later.
     *
     * @param why the failure; null if the file was not tried, for example because its store has just failed for another
     *     file
     * @param lacksMetadata whether the volume had no space although its data device has room, so that releases will not
     *     help
     */
    record Later(@Nullable Exception why, boolean lacksMetadata) implements RecallResult {
        public Later(@Nullable Exception why) {
            this(why, false);
        }

        /** Whether the file failed because the volume has no space for it. */
        public boolean lacksRoom() {
            return why instanceof FsException e && e.errno() == Errno.ENOSPC;
        }

        /** Returns a phrase for the log; null if there is nothing to report. */
        public @Nullable String problem() {
            return switch (why) {
                case null -> null;
                case FsException _
                when lacksMetadata ->
                    "the volume has no space for it although the data device has room: see in 'scoutfs status' whether"
                            + " the metadata device is full";
                case FsException e
                when e.errno() == Errno.ENOSPC || e.errno() == Errno.EDQUOT ->
                    "the volume has no space for it: " + Failures.reason(e);
                case FsException e -> Failures.reason(e);
                case ObjectException e -> Reason.of(e);
                default -> "the store does not answer: " + Reason.of(why);
            };
        }
    }

    /**
     * The file cannot be staged, and a retry would not help.
     *
     * @param inPart whether only a part has failed, and the rest of the file was staged
     */
    record Failed(FailureMark mark, String why, boolean inPart) implements RecallResult {}

    /** Returns the result for a file that should not be tried now; null if it may be tried. */
    static @Nullable RecallResult heldUp(Staging staging, OfflineFile file) {
        if (staging.coldObjects.isPaused(file.objects())) {
            return new Cold(file.objects());
        }
        List<ArchiveStore> stores = file.stores(staging.stores);
        boolean down =
                !stores.isEmpty() && stores.stream().map(staging.stores::health).allMatch(StoreHealth::isPaused);
        return down || staging.stop.getAsBoolean() ? new Later(null) : null;
    }

    /** Returns the result for a file whose copies cannot be read now, but may be later. */
    static RecallResult unavailable(Staging staging, OfflineFile file, IOException why) {
        if (why instanceof UnloadedException where) {
            return new Unloaded(where);
        }
        if (why instanceof ColdObjectException) {
            staging.coldObjects.failed(file.objects());
            return new Cold(file.objects());
        }
        return new Later(why);
    }

    /**
     * Turns an error of the volume into a result. A waiting program keeps waiting after any such error: only lost
     * contents make it fail.
     *
     * @param neededBytes how much room the rest of the file needs
     * @throws FsException if the mount has ended
     */
    static RecallResult refused(Staging staging, FsException e, boolean awaited, long neededBytes) throws FsException {
        if (!staging.volume.isAlive()) {
            throw e;
        }
        if (Volume.isGone(e)) {
            return new Changed();
        }
        if (e.errno() == Errno.ENOSPC && awaited) {
            if (staging.space.isAmple(ArchiveStore.PART_BYTES)) {
                return new Later(e, true);
            }
            // Demand room, because the blocks that count as free may be held by other mounts.
            staging.space.demand(ArchiveStore.PART_BYTES, StageSpace.Claim.AWAITED);
        }
        FailureMark forGood = awaited
                ? null
                : switch (e.errno()) {
                    case ENOSPC -> {
                        Volume.Space space = staging.volume.space();
                        yield neededBytes > space.totalBytes() - space.reserveBytes() ? FailureMark.TOO_LARGE : null;
                    }
                    case EPERM, EACCES, EINVAL, EFBIG -> FailureMark.STAGE_REFUSED;
                    default -> null;
                };
        return forGood == null ? new Later(e) : new Failed(forGood, Failures.reason(e), false);
    }
}
