package org.scoutfs.app.archive;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.archive.status.ArchiveBacklog;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.cli.output.Amounts;
import org.scoutfs.cli.output.Columns;
import org.scoutfs.error.Counted;
import org.scoutfs.libc.ShownText;

/**
 * The form of {@code archive status} for people: a row for each store, the figures of the volume, and what is wrong.
 *
 * @param stores the stores in use, and those that are lost or omitted
 * @param usedPercent how full the data device is
 * @param notes sentences about the archive that are no alerts
 */
record ArchiveSummary(
        List<Store> stores,
        ArchiveFigures figures,
        long usedPercent,
        RecallStatus recalls,
        List<String> notes,
        List<Problem> problems) {
    /** The most waiting programs, and the most users with requests, that are listed. */
    private static final int MAX_LISTED = 3;

    /**
     * One row of the table.
     *
     * @param facts null for a store that this volume does not archive into
     * @param host the host whose agent archives into the store; empty if that is not known
     */
    record Store(
            String name,
            String state,
            String place,
            @Nullable StoreFacts facts,
            String host) {
        List<String> cells() {
            return List.of(ShownText.of(name), state, notArchived(), agent(), ShownText.of(place));
        }

        private String notArchived() {
            if (facts == null) {
                return "-";
            }
            ArchiveBacklog backlog = facts.backlog();
            if (backlog == null || (backlog.files() == 0 && !facts.isComplete())) {
                return "not known";
            }
            return backlog.files() == 0
                    ? "nothing"
                    : backlog.atLeast() + Counted.of(backlog.files(), "file") + ", " + Amounts.bytes(backlog.bytes());
        }

        private String agent() {
            ArchiveProgress progress = facts == null ? null : facts.progress();
            if (progress == null) {
                return "-";
            }
            if (progress.agent() != ArchiveProgress.Agent.RUNNING) {
                return "none";
            }
            return host.isEmpty() ? "starting" : "on " + ShownText.of(host);
        }
    }

    /** @param nowSeconds Unix time */
    String text(long nowSeconds) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("STORE", "STATE", "NOT ARCHIVED", "AGENT", "PLACE"));
        stores.forEach(store -> rows.add(store.cells()));
        List<String> lines = new ArrayList<>(Columns.leftAligned(rows));
        lines.add("");
        lines.add(labelled("space", "the data device is " + Amounts.percent((double) usedPercent) + " full"));
        lines.add(labelled("contents", figures.contentsText()));
        lines.add(labelled("rates", figures.flowText()));
        addOldestChange(lines, nowSeconds);
        if (recalls.waiting() == 0) {
            lines.add(labelled("waiting", "no program of this host waits for a file"));
        }
        addFirst(lines, "waiting", recalls.waiters());
        addFirst(lines, "requests", recalls.requests());
        for (StoreFacts store : figures.stores()) {
            String cold = store.coldText(nowSeconds);
            if (!cold.isEmpty()) {
                lines.add(labelled("cold", cold));
            }
        }
        notes.forEach(note -> lines.add(labelled("note", note)));
        for (Problem problem : problems) {
            lines.add("");
            lines.add(labelled(
                    problem.urgent() ? "URGENT" : "warning", ShownText.of(problem.where() + ": " + problem.what())));
            lines.add(labelled("", ShownText.of(problem.advice())));
        }
        return String.join("\n", lines) + "\n";
    }

    private void addOldestChange(List<String> lines, long nowSeconds) {
        figures.stores().stream()
                .map(StoreFacts::backlog)
                .filter(backlog -> backlog != null && backlog.oldestSeconds() > 0)
                .mapToLong(ArchiveBacklog::oldestSeconds)
                .min()
                .ifPresent(oldest -> lines.add(labelled(
                        "backlog",
                        "its oldest file was changed " + Amounts.longDuration(nowSeconds - oldest) + " ago")));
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
