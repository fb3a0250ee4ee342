package org.scoutfs.archive.copy;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeFile;

/**
 * The result of trying to archive one file.
 *
 * @param waitNanos how long the file has to wait; only for {@link Outcome#WAITING}
 * @param written the new copy; only for {@link Outcome#WRITTEN}
 */
public record Result(
        Outcome outcome, long waitNanos, @Nullable Written written) {
    /** A durable copy, with the state that the file had when it was read. */
    public record Written(long ino, VolumeFile.State state, Copier.Copied copy) {}

    /** The kinds of results. */
    public enum Outcome {
        /** The store has a copy, and the file still has to get its record. */
        WRITTEN,
        /** The file has got its record. */
        ARCHIVED,
        /** The file needs no copy. */
        CURRENT,
        /** The file has changed too recently, and waits to settle. */
        WAITING,
        /**
         * The writer is copying the file, and returns another result later. The archiver's position in the index of
         * changes may move past the file meanwhile.
         */
        IN_FLIGHT,
        /** The file changed while it was being copied, and the store has no new copy. */
        CHANGED,
        /** The file changed, and the store has an interim copy. */
        INTERIM,
        /** The file has no name, but may get one without another change of its contents. */
        NAMELESS,
        /** The file is offline, and the copy from which it has to be read is in cold storage. */
        COLD,
        /** The sum that the user has given does not match the file's contents. The store has an interim copy. */
        WRONG_SUM,
        /** This file cannot be archived now. */
        FAILED,
        STOPPED
    }

    public static Result of(Outcome outcome) {
        return new Result(outcome, 0, null);
    }

    static Result waiting(long nanos) {
        return new Result(Outcome.WAITING, nanos, null);
    }

    public static Result written(long ino, VolumeFile.State state, Copier.Copied copy) {
        return new Result(Outcome.WRITTEN, 0, new Written(ino, state, copy));
    }
}
