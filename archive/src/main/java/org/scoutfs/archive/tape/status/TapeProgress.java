package org.scoutfs.archive.tape.status;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.status.ArchiveProgress;

/**
 * The last known status of the drives of a tape store.
 *
 * @param library null unless an agent with the drives is running and has reported
 * @param seconds the Unix time of that report
 * @param writeProblem why that agent cannot write; otherwise empty
 */
public record TapeProgress(@Nullable LibraryReport library, long seconds, String writeProblem) {
    public static final TapeProgress UNKNOWN = new TapeProgress(null, 0, "");

    /** Returns the tape status of a store, or null if it is not a tape store. */
    public static @Nullable TapeProgress of(ArchiveProgress progress) {
        return progress.drives() == null ? null : of(progress.drives());
    }

    /**
     * Parses the tape status.
     *
     * @param report the status of the agent with the drives; empty if there is none
     */
    public static TapeProgress of(Map<String, String> report) {
        return report.isEmpty()
                ? UNKNOWN
                : new TapeProgress(
                        LibraryReport.of(report),
                        ArchiveProgress.reportTime(report),
                        report.getOrDefault(ArchiveTrouble.STORE.line(), ""));
    }
}
