package org.scoutfs.archive.copy;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * The range of the index of changes that has failed files for which {@link PendingFiles} had no room. The range is read
 * again each hour, a batch at a time between the new changes, so that failed files never block the others. Not
 * thread-safe.
 */
final class SkippedFiles {
    private static final long RESCAN_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Volume volume;
    private final HostClock clock;
    private StorePosition.@Nullable Skipped range;
    private @Nullable ChangeIndex rescan;

    /** The number of files that were skipped since the current rescan began. */
    private long skippedAgain;

    private long nextNanos;

    SkippedFiles(Volume volume, HostClock clock, StorePosition.@Nullable Skipped range) {
        this.volume = volume;
        this.clock = clock;
        this.range = range;
        this.nextNanos = clock.nanoTime();
    }

    StorePosition.@Nullable Skipped range() {
        return range;
    }

    /**
     * Adds a failed file to retry later, and widens the range of the index that is read again to the given seqs. The
     * file's change lies between them, or is in the range already.
     */
    void add(long firstSeq, long lastSeq) {
        StorePosition.Skipped before = range;
        if (before == null) {
            range = new StorePosition.Skipped(firstSeq, lastSeq, 1);
            nextNanos = clock.nanoTime() + RESCAN_NANOS;
            return;
        }
        skippedAgain++;
        range = new StorePosition.Skipped(
                Math.min(before.firstSeq(), firstSeq),
                Math.max(before.lastSeq(), lastSeq),
                rescan == null ? before.files() + 1 : Math.max(before.files(), skippedAgain));
    }

    boolean isDue() {
        return range != null && clock.nanoTime() - nextNanos >= 0;
    }

    /**
     * Returns the next batch of files of a rescan that is due. At the end it returns none, and the caller must then
     * call {@link #endRescan}.
     */
    List<Long> next() throws FsException {
        StorePosition.Skipped within = Objects.requireNonNull(range);
        if (rescan == null) {
            rescan = new ChangeIndex(volume, new SeqEntry(within.firstSeq(), 0));
            skippedAgain = 0;
        }
        return rescan.next().stream()
                .filter(entry -> entry.seq() <= within.lastSeq())
                .map(SeqEntry::ino)
                .toList();
    }

    /** Ends a rescan. All files that {@link #next} has returned must have their results by now. */
    void endRescan() {
        StorePosition.Skipped before = Objects.requireNonNull(range);
        range = skippedAgain == 0 ? null : new StorePosition.Skipped(before.firstSeq(), before.lastSeq(), skippedAgain);
        rescan = null;
        nextNanos = clock.nanoTime() + RESCAN_NANOS;
    }
}
