package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;
import org.scoutfs.host.HostClock;

/**
 * Requests files whose copies are on media that have to be loaded into a drive. Only one agent has the drives, and all
 * hosts, including its own, reach it through stage requests in the volume. Thread-safe.
 */
final class LoadRequests {
    /**
     * The name of the mark that holds the offset at which a program waits. It is set and removed with that program's
     * stage request.
     */
    static final String AWAITED_BYTE = Marks.AWAITED_BYTE;

    static final long PROGRAM = IndexMark.AWAITED;
    static final long NO_PROGRAM = 1;

    private static final int MAX_ASKED = 2_000_000;

    /**
     * The files that this process has requested. A failure mark counts only for these files, because on others it may
     * be very old.
     */
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    /**
     * The files that {@link #requestDaily} has requested since {@link #dayNanos}. A failure mark counts there only for
     * these files.
     */
    private final Set<Long> askedToday = ConcurrentHashMap.newKeySet();

    private final HostClock clock;
    private volatile long dayNanos;

    LoadRequests(HostClock clock) {
        this.clock = clock;
        this.dayNanos = clock.nanoTime();
    }

    /**
     * Sets a stage request on a file, unless it has one.
     *
     * @param awaitedByte the offset at which a program waits; -1 if none does
     * @return whether a mark was changed
     * @throws DamagedObjectException if the last request for the file has failed for good; the next call requests it
     *     again
     */
    boolean request(VolumeIndexes indexes, long ino, IndexMark mark, long awaitedByte) throws FsException, IOException {
        return request(indexes, ino, mark, awaitedByte, asked, asked::remove);
    }

    /** Returns the offset in the value of {@link #AWAITED_BYTE}; -1 if there is none. */
    static long awaitedByte(@Nullable String value) {
        return value != null && value.matches("\\d{1,18}") ? Long.parseLong(value) : -1;
    }

    /**
     * Requests a file, but repeats a failed request only once a day. It is for callers that retry for ever. Each
     * request for a lost file loads its damaged cartridge, and changes the file's marks, so that the catalog is written
     * to tape again.
     *
     * @throws DamagedObjectException if today's request has failed for good, and there has been no other since
     * @return whether a mark was changed
     */
    boolean requestDaily(VolumeIndexes indexes, long ino, IndexMark mark) throws FsException, IOException {
        if (clock.nanoTime() - dayNanos >= TimeUnit.DAYS.toNanos(1)) {
            dayNanos = clock.nanoTime();
            askedToday.clear();
        }
        return request(indexes, ino, mark, -1, askedToday, askedToday::contains);
    }

    private static boolean request(
            VolumeIndexes indexes,
            long ino,
            IndexMark mark,
            long awaitedByte,
            Set<Long> asked,
            LongPredicate failureCounts)
            throws FsException, IOException {
        for (FileFacts file : indexes.facts(List.of(ino), false, VolumeIndexes.Failed.THROW)) {
            List<IndexMark> marks = file.marks(IndexMark.Kind.STAGE);
            FailureMark failure = FailureMark.parse(file.attribute(FailureMark.NAME));
            // Ignore an earlier failure as "too large" if a program waits, because it needs only one part at a time.
            boolean holds =
                    failure != null && isOfStaging(failure) && (awaitedByte < 0 || failure != FailureMark.TOO_LARGE);
            if (marks.isEmpty() && failure != null && holds && failureCounts.test(ino)) {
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
                        List.of(
                                AttributeChange.remove(ino, FailureMark.NAME),
                                new AttributeChange(
                                        ino, AWAITED_BYTE, awaitedByte < 0 ? null : Long.toString(awaitedByte)),
                                AttributeChange.add(ino, mark)),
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
