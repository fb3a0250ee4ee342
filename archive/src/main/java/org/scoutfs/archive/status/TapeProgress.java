package org.scoutfs.archive.status;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.report.LibraryReport;

/**
 * What is known of the drives of a tape store.
 *
 * @param library null unless an agent with the drives runs and has reported
 * @param seconds Unix time of that report
 * @param writeProblem why that agent cannot write; else empty
 */
public record TapeProgress(@Nullable LibraryReport library, long seconds, String writeProblem) {
    public static final TapeProgress UNKNOWN = new TapeProgress(null, 0, "");

    /** By the statuses alone: that of an agent that was killed counts for some minutes. */
    static TapeProgress of(List<Map<String, String>> reported, long nowSeconds) {
        return reported.stream()
                .filter(agent -> "true".equals(agent.get("archives")))
                .max(Comparator.comparingLong(ArchiveProgress::seconds))
                .filter(agent -> nowSeconds - ArchiveProgress.seconds(agent) < ArchiveProgress.FRESH_SECONDS)
                .map(agent -> new TapeProgress(
                        LibraryReport.of(agent),
                        ArchiveProgress.seconds(agent),
                        agent.getOrDefault(ArchiveTrouble.STORE.line(), "")))
                .orElse(UNKNOWN);
    }
}
