package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.scoutfs.archive.rules.Rule;
import org.scoutfs.archive.rules.Rules;
import org.scoutfs.archive.rules.RulesPreview;
import org.scoutfs.archive.rules.RulesPreview.Effect;
import org.scoutfs.archive.rules.RulesPreview.Tally;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.system.StopSignals;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;

/**
 * Runs a {@link RulesPreview} for {@code rules --dry-run}, and prints its result. A signal stops it after the current
 * batch.
 */
final class RulesDryRun {
    private final RulesPreview preview;
    private final Rules rules;
    private final PrintWriter out;
    private final PrintWriter err;
    private final StopSignals signals = new StopSignals();

    RulesDryRun(RulesPreview preview, Rules rules, PrintWriter out, PrintWriter err) {
        this.preview = preview;
        this.rules = rules;
        this.out = out;
        this.err = err;
    }

    /** Runs the preview, prints it, and returns the exit code. */
    int run(ProgressOption progressOption) throws FsException, IOException {
        signals.install();
        boolean complete = false;
        try (Progress progress = progressOption.start(err, "rules", Progress.Unit.FILES, 0, false)) {
            while (!complete && !signals.hasCome()) {
                int files = preview.step();
                progress.add(files);
                complete = files == 0;
            }
        }
        printRules();
        printEffects();
        out.flush();
        if (preview.unknownFiles() > 0) {
            err.println("rules: the numbers leave out " + Counted.of(preview.unknownFiles(), "file")
                    + " whose inode or path could not be read");
        }
        if (!complete) {
            err.println("rules: ended by a signal; the numbers cover only the files that were read so far");
            return signals.exitCode();
        }
        for (int i = 0; i < rules.all().size(); i++) {
            if (preview.of(i).files() == 0) {
                out.println("no file gets the rule '" + rules.all().get(i).name() + "'");
            }
        }
        return 0;
    }

    private void printRules() {
        List<String> names =
                new ArrayList<>(rules.all().stream().map(Rule::name).toList());
        names.add(Rule.DEFAULT.name());
        printTable(
                "RULE",
                names,
                IntStream.range(0, names.size()).mapToObj(preview::of).toList());
    }

    private void printEffects() {
        List<Effect> effects = Arrays.stream(Effect.values())
                .filter(effect -> preview.of(effect).files() > 0)
                .toList();
        if (effects.isEmpty()) {
            out.println();
            out.println("no file changes its rule");
        } else {
            printTable(
                    "FILES THAT",
                    effects.stream().map(RulesDryRun::text).toList(),
                    effects.stream().map(preview::of).toList());
        }
    }

    private static String text(Effect effect) {
        return switch (effect) {
            case OTHER_RULE -> "change their rule";
            case NOT_ARCHIVED -> "are no longer archived";
            case LOSES_STORE -> "lose a store";
            case GAINS_STORE -> "gain a store";
            case BECOMES_RELEASABLE -> "become releasable";
            case STAYS_ONLINE -> "stay online from now on";
            case STAYS_OFFLINE -> "stay online once they are staged";
            case OTHER_TIMES_OR_STUB -> "get other times or another stub";
        };
    }

    private void printTable(String heading, List<String> labels, List<Tally> tallies) {
        int width = labels.stream().mapToInt(String::length).reduce(heading.length(), Math::max);
        out.println();
        printLine(width, heading, "FILES", "SIZE", "EXAMPLE");
        for (int i = 0; i < labels.size(); i++) {
            Tally tally = tallies.get(i);
            printLine(
                    width,
                    labels.get(i),
                    Long.toString(tally.files()),
                    ByteSizes.humanSpaced(tally.bytes()),
                    ShownText.of(tally.example()));
        }
    }

    private void printLine(int width, String label, String files, String size, String example) {
        out.println("%s%s %11s %11s  %s"
                .formatted(label, " ".repeat(width - label.length()), files, size, example)
                .stripTrailing());
    }
}
