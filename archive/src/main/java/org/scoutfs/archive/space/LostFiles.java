package org.scoutfs.archive.space;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/**
 * Reports the files for which programs get errors, and withdraws a report when its file is gone or online, or has a
 * copy that was repaired or read as sound since. It asks no store. Thread-safe, but only one thread may review.
 */
final class LostFiles {
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A copy that was moved seems to be missing while the table of its store is lost. */
    private static final String ADVICE = "; 'scoutfs archive verify --all --repair' searches the stores for it";

    private final Staging staging;
    private final AgentTroubles troubles;

    /** For each reported file, the copies that have failed without getting a mark of damage. */
    private final Map<Long, List<ArchiveRecord>> unmarked = new ConcurrentHashMap<>();

    private long dueNanos;

    LostFiles(Staging staging) {
        this.staging = staging;
        this.troubles = staging.log.troubles();
        this.dueNanos = staging.clock.nanoTime();
    }

    void report(long ino, String why) throws FsException {
        troubles.report(ArchiveTrouble.LOST, ino, staging.volume.name(ino) + ": " + why + ADVICE);
        staging.files().facts(List.of(ino), (_, _) -> {}).forEach(file -> unmarked.put(ino, unmarkedCopies(file)));
    }

    private static List<ArchiveRecord> unmarkedCopies(FileFacts facts) {
        FileStatus file = FileStatus.seenByUser(facts);
        return file.offlineCopies().stream()
                .filter(copy -> !file.isDamaged(copy))
                .toList();
    }

    /** Withdraws the reports that no longer hold, unless the last review was recent. */
    void review() throws FsException {
        if (staging.clock.nanoTime() - dueNanos < 0) {
            return;
        }
        dueNanos = staging.clock.nanoTime() + REVIEW_NANOS;
        List<Long> reported = troubles.of(ArchiveTrouble.LOST);
        Set<Long> over = new HashSet<>(reported);
        unmarked.keySet().retainAll(over);
        if (reported.isEmpty()) {
            return;
        }
        for (FileFacts file : staging.files().facts(reported, (ino, _) -> over.remove(ino))) {
            List<ArchiveRecord> failed = unmarked.get(file.ino());
            if (OfflineFile.isOffline(file) && (failed == null || failed.containsAll(unmarkedCopies(file)))) {
                over.remove(file.ino());
            }
        }
        over.forEach(ino -> troubles.clear(ArchiveTrouble.LOST, ino));
    }
}
