package org.scoutfs.archive.tape.status;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.status.ArchiveProgress;

/**
 * What is known of the drives of a tape store.
 *
 * @param library null unless an agent with the drives runs and has reported
 * @param seconds Unix time of that report
 * @param writeProblem why that agent cannot write; else empty
 */
public record TapeProgress(@Nullable LibraryReport library, long seconds, String writeProblem) {
    public static final TapeProgress UNKNOWN = new TapeProgress(null, 0, "");

    /** Returns null unless it is a tape store. */
    public static @Nullable TapeProgress of(ArchiveProgress progress) {
        return progress.drives() == null ? null : of(progress.drives());
    }

    /** @param report the status of the agent with the drives; empty if there is none */
    public static TapeProgress of(Map<String, String> report) {
        return report.isEmpty()
                ? UNKNOWN
                : new TapeProgress(
                        LibraryReport.of(report),
                        ArchiveProgress.seconds(report),
                        report.getOrDefault(ArchiveTrouble.STORE.line(), ""));
    }
}
