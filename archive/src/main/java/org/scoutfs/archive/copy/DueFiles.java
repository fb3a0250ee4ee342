package org.scoutfs.archive.copy;

import java.util.List;
import org.scoutfs.archive.files.FileStatuses;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Finds the files that a rule had kept out of a store, and that are due there now. One thread. */
final class DueFiles {
    private static final int BATCH = 1024;

    /** Between two rounds through the files that are due, so many times as long as the last one took. */
    private static final int PAUSE_FACTOR = 10;

    private final FileStatuses statuses;
    private final HostClock clock;
    private final Marked first;
    private Marked next;
    private long roundNanos;

    DueFiles(FileStatuses statuses, ArchiveStore store, HostClock clock) {
        this.statuses = statuses;
        this.clock = clock;
        this.first = new Marked(Exclusion.mark(store.id(), true), 0);
        this.next = first;
        this.roundNanos = clock.nanoTime();
    }

    /**
     * The next files that were left out and are due now; none at the end of a round.
     *
     * @param now whether a round begins although the last one has just ended
     */
    List<Long> due(boolean now) throws FsException {
        RuleBook rules = statuses.book();
        if (rules == null || next.equals(first) && !now && clock.nanoTime() - roundNanos < 0) {
            return List.of();
        }
        if (next.equals(first)) {
            roundNanos = clock.nanoTime();
        }
        List<Marked> batch = rules.indexes().marked(next, BATCH).stream()
                .filter(entry -> entry.mark().equals(first.mark()))
                .toList();
        if (batch.size() < BATCH) {
            roundNanos = clock.nanoTime() + (next.equals(first) ? 0 : PAUSE_FACTOR * (clock.nanoTime() - roundNanos));
            next = first;
        } else {
            next = batch.getLast().next();
        }
        return batch.stream().map(Marked::ino).toList();
    }

    /** Whether {@link #due} has more at once. */
    boolean isInRound() {
        return !next.equals(first);
    }
}
