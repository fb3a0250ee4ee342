package org.scoutfs.app.archive;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreTable;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.libc.ShownText;

/**
 * The form of {@code archive status} for people: a row for each store, the figures of the volume, and what is wrong.
 *
 * @param figures null if the volume has not said how its space is used
 * @param usedPercent how full the data device is
 * @param notes sentences about the archive that are no alerts
 */
record ArchiveSummary(
        List<StoreTable> tables,
        @Nullable ArchiveFigures figures,
        long usedPercent,
        RecallStatus recalls,
        List<String> notes,
        List<Problem> problems) {
    /** The most waiting programs, and the most users with requests, that are listed. */
    private static final int MAX_LISTED = 3;

    String text() {
        List<String> lines = new ArrayList<>();
        for (StoreTable table : tables) {
            lines.addAll(table.lines());
            lines.add("");
        }
        lines.add(labelled("space", "the data device is " + Amounts.percent((double) usedPercent) + " full"));
        if (figures != null) {
            lines.add(labelled("contents", figures.contentsText()));
            lines.add(labelled("rates", figures.flowText()));
        }
        if (recalls.waiting() == 0) {
            lines.add(labelled("waiting", "no program of this host waits for a file"));
        }
        addFirst(lines, "waiting", recalls.waiters());
        addFirst(lines, "requests", recalls.requests());
        notes.forEach(note -> lines.add(labelled("note", note)));
        for (Problem problem : problems) {
            lines.add("");
            lines.add(labelled(
                    problem.urgent() ? "URGENT" : "warning", ShownText.of(problem.where() + ": " + problem.what())));
            lines.add(labelled("", ShownText.of(problem.advice())));
        }
        return String.join("\n", lines) + "\n";
    }

    private static void addFirst(List<String> lines, String label, List<String> all) {
        for (int i = 0; i < Math.min(all.size(), MAX_LISTED); i++) {
            lines.add(labelled(i == 0 ? label : "", all.get(i)));
        }
        if (all.size() > MAX_LISTED) {
            lines.add(labelled("", "and more, which --lines shows"));
        }
    }

    private static String labelled(String label, String text) {
        return "%-9s %s".formatted(label, text);
    }
}
