package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.host.HostClock;

/**
 * The last known status of the drives of a tape store.
 *
 * @param library null unless an agent with the drives is running and has reported
 * @param seconds the Unix time of that report
 * @param writeProblem why that agent cannot write; otherwise empty
 */
public record TapeProgress(@Nullable LibraryReport library, long seconds, String writeProblem) {
    public static final TapeProgress UNKNOWN = new TapeProgress(null, 0, "");

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Returns the tape status of a store, or null if it is not a tape store. */
    public static @Nullable TapeProgress of(ArchiveProgress progress) {
        return progress.hasDrives() ? of(progress.archiver()) : null;
    }

    /** Returns the last report of the agent with the drives. A killed agent still counts for some minutes. */
    static TapeProgress lastReported(ArchiveStore store, long nowSeconds) throws IOException {
        return of(ArchiveProgress.archiverOf(store.statuses().reports(), nowSeconds));
    }

    private static TapeProgress of(@Nullable AgentStatus report) {
        return report == null
                ? UNKNOWN
                : new TapeProgress(LibraryReport.of(report), report.seconds(), report.trouble(ArchiveTrouble.STORE));
    }

    /**
     * Waits until the agent with the drives, if one runs, reports the same lost and suspect cartridges as the store's
     * records have. Until then {@code scoutfs status} and the alerts would show the earlier ones. An agent reports a
     * change within ten seconds.
     */
    public static void awaitReport(ArchiveStore store, HostClock clock) throws IOException, InterruptedException {
        TapeData data = TapeStores.data(store);
        data.clearCaches();
        List<String> lost = CartridgeRecord.barcodes(data.cartridges().all(), CartridgeRecord.State.LOST);
        Set<String> suspect = data.cartridges().suspect();
        for (long start = clock.nanoTime(); clock.nanoTime() - start < REPORT_NANOS; clock.sleep(POLL_NANOS)) {
            LibraryReport library = lastReported(store, clock.wallTime().seconds()).library;
            if (library == null
                    || !store.isLocked()
                    || (library.counts().lost().equals(lost)
                            && Set.copyOf(library.counts().suspect()).equals(suspect))) {
                return;
            }
        }
    }
}
