package org.scoutfs.archive.copy;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.volume.VolumeFile;

/**
 * What became of one file.
 *
 * @param small only if it is {@link Outcome#PACKED}
 * @param queued only if it is {@link Outcome#QUEUED}
 * @param waitNanos only if it is {@link Outcome#WAITING}
 */
record Result(Outcome outcome, Packer.@Nullable Small small, long waitNanos, TapeQueue.@Nullable Item queued) {
    enum Outcome {
        ARCHIVED,
        /** Read, and to be put into a pack. */
        PACKED,
        /** To be written to tape, with many others. */
        QUEUED,
        /** Nothing to do. */
        CURRENT,
        /** It has not settled. */
        WAITING,
        /** To be copied beside the others, which do not wait for it. */
        LARGE,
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

    static Result of(Outcome outcome) {
        return new Result(outcome, null, 0, null);
    }

    static Result waiting(long nanos) {
        return new Result(Outcome.WAITING, null, nanos, null);
    }

    static Result packed(long ino, VolumeFile.State state, PackWriter.Encoded object) {
        return new Result(Outcome.PACKED, new Packer.Small(ino, state, object), 0, null);
    }

    static Result queued(long ino, VolumeFile.State state, boolean unchanged, boolean summed) {
        long bytes = Settling.copiedBytes(state.size(), state.online() + state.offline());
        return new Result(Outcome.QUEUED, null, 0, new TapeQueue.Item(ino, state.version(), bytes, unchanged, summed));
    }
}
