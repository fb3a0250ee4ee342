package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;

/**
 * Asks for files that are on tape. Only one agent has the drives, so the way to it is the queue of stage requests, from
 * its own host as from the others. All threads.
 */
final class TapeRequests {
    /** The second number of the request for a program that waits. It sorts before the user's other requests. */
    static final long PROGRAM = 0;

    static final long NO_PROGRAM = 1;

    private static final int MAX_ASKED = 2_000_000;

    /** A failure mark counts only for these: another may be of long ago. */
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    /**
     * Puts a file into the queue unless it is there.
     *
     * @return whether it has changed a mark
     * @throws DamagedObjectException if the last request for it was given up; the next call asks again
     */
    boolean request(@Nullable VolumeIndexes indexes, long ino, IndexMark mark) throws FsException, IOException {
        if (indexes == null) {
            throw new FsException(Errno.EOPNOTSUPP, "files come from tape only into a volume of format version 2");
        }
        for (FileFacts file : indexes.facts(List.of(ino), false, VolumeIndexes.Failed.THROW)) {
            List<IndexMark> marks = file.marks(IndexMark.Kind.STAGE);
            FailureMark failure = FailureMark.parse(file.attribute(FailureMark.NAME));
            if (marks.isEmpty() && failure != null && isOfStaging(failure) && asked.remove(ino)) {
                throw new DamagedObjectException(
                        "the agent with the tape drives has given it up, and its log says more: " + failure.text());
            }
            if (asked.size() >= MAX_ASKED) {
                asked.clear();
            }
            asked.add(ino);
            boolean queued = marks.stream().anyMatch(other -> mark.low() != PROGRAM || other.low() == PROGRAM);
            if (!queued && OfflineFile.isOffline(file)) {
                indexes.change(
                        List.of(AttributeChange.remove(ino, FailureMark.NAME), AttributeChange.add(ino, mark)),
                        VolumeIndexes.Failed.THROW);
                return true;
            }
        }
        return false;
    }

    private static boolean isOfStaging(FailureMark failure) {
        return failure == FailureMark.LOST || failure == FailureMark.TOO_LARGE || failure == FailureMark.STAGE_REFUSED;
    }
}
