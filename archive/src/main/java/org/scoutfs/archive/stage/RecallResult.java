package org.scoutfs.archive.stage;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.FailureMark;

/** What became of a file that was to be staged. */
public sealed interface RecallResult {
    /** Nothing is offline any more that the archive has, or that is waited for and has room. */
    record Staged() implements RecallResult {}

    /** The file was changed or removed meanwhile. */
    record Changed() implements RecallResult {}

    /**
     * A restore of its copy is ordered.
     *
     * @param objects the same for files that wait for the same restore
     */
    record Cold(String objects) implements RecallResult {}

    /** Its copy has to be loaded into a drive. */
    record Unloaded(UnloadedException where) implements RecallResult {}

    /** A {@link RecallLane} has taken it, and ends its request. */
    record InLane() implements RecallResult {}

    /**
     * It cannot be staged now.
     *
     * @param why null if it was not tried, since that has just failed for another file
     */
    record Later(@Nullable Exception why) implements RecallResult {
        /** Whether the volume has no space for it. */
        public boolean lacksRoom() {
            return why instanceof FsException e && e.errno() == Errno.ENOSPC;
        }

        /** Returns a phrase for the log; null if there is nothing to report. */
        public @Nullable String problem() {
            return switch (why) {
                case null -> null;
                case FsException e
                when e.errno() == Errno.ENOSPC || e.errno() == Errno.EDQUOT ->
                    "the volume has no space for it: " + Failures.line(e);
                case FsException e -> Failures.line(e);
                case ObjectException e -> Reason.of(e);
                default -> "the store does not answer: " + Reason.of(why);
            };
        }
    }

    /**
     * Repeating would not help.
     *
     * @param inPart whether the rest of the file was staged
     */
    record Failed(FailureMark mark, String why, boolean inPart) implements RecallResult {}
}
