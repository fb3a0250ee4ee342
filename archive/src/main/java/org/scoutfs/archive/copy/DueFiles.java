package org.scoutfs.archive.copy;

import java.util.List;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Finds the files that a rule had excluded from a store, and that now have to be copied into it. Not thread-safe. */
final class DueFiles {
    private static final int BATCH = 1024;

    /** The pause between two rounds through the due files, as a multiple of the duration of the last round. */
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
     * Returns the next batch of files that a rule had excluded from the store, and that now need a copy; empty at the
     * end of a round through all of them.
     *
     * @param now whether to begin a new round without waiting for the pause after the last one
     */
    List<Long> due(boolean now) throws FsException {
        if (next.equals(first) && !now && clock.nanoTime() - roundNanos < 0) {
            return List.of();
        }
        if (next.equals(first)) {
            roundNanos = clock.nanoTime();
        }
        List<Marked> batch = statuses.indexes().marked(next, BATCH).stream()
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

    /**
     * Whether a round through the files that now need a copy is in progress, so that {@link #due} can be called again
     * at once.
     */
    boolean isInRound() {
        return !next.equals(first);
    }
}
