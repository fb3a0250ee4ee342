package org.scoutfs.archive.copy;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeFile;

/**
 * What became of one file.
 *
 * @param waitNanos only if it is {@link Outcome#WAITING}
 * @param written only if it is {@link Outcome#WRITTEN}
 */
public record Result(
        Outcome outcome, long waitNanos, @Nullable Written written) {
    /** A copy that is durable, of a file as it was when it was read. */
    public record Written(long ino, VolumeFile.State state, Copier.Copied copy) {}

    /** The kinds of results. */
    public enum Outcome {
        /** The store has it, and it has to get its record. */
        WRITTEN,
        /** It has got its record. */
        ARCHIVED,
        /** There is nothing to do. */
        CURRENT,
        /** It has not settled. */
        WAITING,
        /** The writer has it, and gives another result later. The position may pass it meanwhile. */
        IN_FLIGHT,
        /** It changed while it was copied, and the store has nothing new of it. */
        CHANGED,
        /** It changed, and the store has an interim copy. */
        INTERIM,
        /** It has no name, but may get one without another change of its contents. */
        NAMELESS,
        /** It is offline, and the copy that it has to come from is cold. */
        COLD,
        /** Its given sum is not that of its contents; the store has an interim copy. */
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
