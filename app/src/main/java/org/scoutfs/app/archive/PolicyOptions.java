package org.scoutfs.app.archive;

import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.TimeSpan;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of {@code archive settings} that say when files are archived, released and verified. */
@SuppressWarnings("UnusedVariable") // given() reads the options by their names.
final class PolicyOptions {
    @Option(
            names = "--release-after",
            paramLabel = "TIME",
            converter = SettingValues.ReleaseAfter.class,
            description = "Release files that have not been changed, archived or staged for this long, or 'never'.")
    private @Nullable Long releaseAfter;

    @Option(
            names = "--high-water",
            paramLabel = "PERCENT",
            converter = SettingValues.HighWater.class,
            preprocessor = SettingValues.WithUnit.class,
            description = "Start releasing files when the data device is this full, beginning with those that were"
                    + " changed or read longest ago. 'none' turns that off.")
    private @Nullable Long highWater;

    @Option(
            names = "--low-water",
            paramLabel = "PERCENT",
            converter = SettingValues.LowWater.class,
            preprocessor = SettingValues.WithUnit.class,
            description = "Stop releasing when the data device is only this full. Default: 10 less than --high-water.")
    private @Nullable Long lowWater;

    @Option(
            order = HelpLayout.RARE,
            names = "--keep",
            paramLabel = "TIME",
            converter = TimeSpan.WithUnit.class,
            description = "With --high-water, do not release files that were archived or staged within this time."
                    + " Default: 10min, but 0 while programs wait for space.")
    private @Nullable Long keep;

    @Option(
            order = HelpLayout.RARE,
            names = "--settle",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "Archive a file once it has been unchanged for this long. Large files wait longer, up to"
                    + " an hour. A file that keeps changing is archived after six times its wait. Default: 10s.")
    private @Nullable Long settle;

    @Option(
            order = HelpLayout.RARE,
            names = "--space-wait",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "With --high-water, let programs wait for space while the agent releases files. They fail"
                    + " if the agent could free nothing for this long. 0 turns waiting off. Default: 1min.")
    private @Nullable Long spaceWait;

    @Option(
            names = "--verify-budget",
            paramLabel = "SIZE",
            converter = ByteSizes.SizeConverter.class,
            preprocessor = SettingValues.WithUnit.class,
            description = "Verify this much of each store in a directory each day. Default: 100G.")
    private @Nullable Long verifyBudget;

    @Option(
            names = "--bucket-budget",
            paramLabel = "SIZE",
            converter = ByteSizes.SizeConverter.class,
            preprocessor = SettingValues.WithUnit.class,
            description = "Verify this much of each bucket each day. The provider may bill that. Default: 1G.")
    private @Nullable Long bucketBudget;

    @Option(
            order = HelpLayout.RARE,
            names = "--verify-every",
            paramLabel = "TIME",
            converter = TimeSpan.Unambiguous.class,
            description =
                    "Begin to verify all copies again only this long after the last such round began. Default: 30d.")
    private @Nullable Long verifyEvery;

    @Option(
            order = HelpLayout.RARE,
            names = "--verify-max-age",
            paramLabel = "TIME",
            converter = TimeSpan.Unambiguous.class,
            description =
                    "Warn if a copy goes unverified for this long; in a bucket only if --bucket-budget is set. 0 turns"
                            + " that off. Default: 1y.")
    private @Nullable Long verifyMaxAge;

    @Option(
            names = "--keep-journal",
            paramLabel = "TIME",
            converter = TimeSpan.Unambiguous.class,
            description = "Keep the events of the journal for this long. Prune deletes earlier days. Default: 400d.")
    private @Nullable Long keepJournal;

    /** Returns the settings that a command was given. Each has an option of its name. */
    static Map<Setting, Long> given(CommandLine command) {
        Map<Setting, Long> given = new EnumMap<>(Setting.class);
        for (Setting setting : Setting.values()) {
            given.compute(setting, (_, _) -> command.getParseResult().matchedOptionValue(setting.word(), null));
        }
        return given;
    }

    /** Checks the watermarks among some settings, and returns an error message; empty if they are valid. */
    static String watermarkProblem(Map<Setting, Long> values) {
        long high = values.getOrDefault(Setting.HIGH_WATER, Setting.HIGH_WATER.defaultValue());
        return values.getOrDefault(Setting.LOW_WATER, 0L) > Math.max(0, high)
                ? "--low-water must not be above --high-water"
                : high <= 0 ? "--high-water must be above 0" : "";
    }
}
