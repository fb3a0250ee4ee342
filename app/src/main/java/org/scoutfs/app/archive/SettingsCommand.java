package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive settings}: shows or changes the archive settings of a volume. */
@Command(
        name = "settings",
        description = {
            "Show or change when files are archived, released and verified, and how much of the past is kept.",
            "The volume keeps the settings, so the agents of all hosts follow them within seconds."
        },
        footer = {
            "",
            "Time spans are written as 90s, 10min, 12h, 30d, 6mo or 7y.",
            "",
            "Examples:",
            "  scoutfs archive settings -p /mnt/volume",
            "  scoutfs archive settings -p /mnt/volume --high-water 85 --low-water 75 --keep-past 90d",
            "  scoutfs archive settings -p /mnt/volume --unset release-after"
        })
final class SettingsCommand extends ListingCommand {
    @Mixin
    private VolumePath mount = new VolumePath();

    @Mixin
    PolicyOptions policy = new PolicyOptions();

    @Option(
            names = "--keep-past",
            paramLabel = "TIME",
            converter = SettingValues.Past.class,
            description = "Make prune keep deleted and overwritten files, and earlier states of the catalog, for"
                    + " this long, or 'forever'. The agents prune each week, and delete older ones for good. Default:"
                    + " forever.")
    private @Nullable Long keepPast;

    @Option(
            names = {"-f", "--force"},
            description = "Confirm a --keep-past that gives up some of the past, is shorter than the one that was set,"
                    + " or is below a day. Without this option, the command only says what would go.")
    private boolean force;

    @Option(
            names = "--min-copies",
            paramLabel = "N",
            description = "Release a file only when it has this many lasting copies, or as many as its rule names"
                    + " stores. Stores on one file system count once. With 1, a released file is lost with its"
                    + " store. Default: 2.")
    private @Nullable Long minCopies;

    @Option(names = "--unset", paramLabel = "NAME", split = ",", description = "Reset this setting to its default.")
    private List<String> unset = List.of();

    @Override
    protected void list(Output out) throws FsException, IOException {
        Map<Setting, Long> given = PolicyOptions.given(commandLine());
        if (minCopies != null && (minCopies < 1 || minCopies > ArchiveSettings.MAX_STORES)) {
            throw mistake("--min-copies takes a number from 1 to " + ArchiveSettings.MAX_STORES);
        }
        List<Setting> removed = unset.stream().map(this::setting).toList();
        if (!Collections.disjoint(removed, given.keySet())) {
            throw mistake("a setting is both given and unset");
        }
        if (Stream.of(Setting.HIGH_WATER, Setting.LOW_WATER)
                .filter(water -> given.getOrDefault(water, 0L) != water.defaultValue())
                .map(water -> given.getOrDefault(water, 0L))
                .anyMatch(percent -> percent < 0 || percent > 100)) {
            throw mistake("a watermark is a percentage from 0 to 100");
        }
        try (Host host = Host.system();
                VolumeStores stores = new VolumeStores(
                        mount.get(), host, ArchiveTarget.log(commandLine().getCommandSpec()))) {
            if (!given.isEmpty() || !removed.isEmpty()) {
                PastShortening past = keepPast == null ? PastShortening.NONE : shortening(stores, keepPast);
                stores.change(present -> {
                    ArchiveSettings next = change(present, given, removed);
                    long now = Math.max(host.clock().wallTime().seconds(), past.newestSeconds());
                    return past.reasons().isEmpty() ? next : KeepPast.confirm(next, now);
                });
            }
            out.row(values(stores.settings()));
        }
    }

    /** Says what a keep-past gives up, and throws unless that is nothing or confirmed. */
    private PastShortening shortening(VolumeStores stores, long seconds) throws FsException, IOException {
        ArchiveSettings present = stores.settings();
        if (!force
                && KeepPast.letsAgentsPrune(present)
                && seconds >= present.value(Setting.KEEP_PAST)
                && !KeepPast.needsConfirmation(present.with(Setting.KEEP_PAST, seconds))) {
            // A longer past stops a running prune, so it does not wait for the stores.
            return PastShortening.NONE;
        }
        try (StoreSet opened = stores.open(present)) {
            PastShortening past = PastShortening.of(stores.volume(), opened, seconds);
            past.reasons().forEach(err()::println);
            err().flush();
            if (!force && !past.reasons().isEmpty()) {
                throw new FsException(
                        Errno.EPERM,
                        "no setting is changed, since a keep-past of " + TimeSpan.inWords(seconds)
                                + " needs a confirmation",
                        new Advice("add --force if you mean it. What prune deletes cannot be brought back"));
            }
            return past;
        }
    }

    private Setting setting(String word) {
        return Stream.of(Setting.values())
                .filter(setting -> setting.word().equalsIgnoreCase(word.replace('_', '-')))
                .findFirst()
                .orElseThrow(() -> mistake("there is no setting '" + ShownText.of(word) + "', only "
                        + Stream.of(Setting.values()).map(Setting::word).collect(Collectors.joining(", "))));
    }

    private ArchiveSettings change(ArchiveSettings present, Map<Setting, Long> given, List<Setting> removed) {
        ArchiveSettings next = present;
        for (Setting setting : Setting.values()) {
            if (given.containsKey(setting) || removed.contains(setting)) {
                Long value = given.get(setting);
                boolean off = value == null || value < 0 || setting == Setting.HIGH_WATER && value > 100;
                next = next.with(setting, off ? null : value);
            }
        }
        if (removed.contains(Setting.KEEP_PAST) && present.values().containsKey(Setting.KEEP_PAST)) {
            // This is a decision, which the stores have to keep if the volume goes back to snapshots.
            next = next.with(Setting.KEEP_PAST, TimeSpan.FOREVER);
        }
        if (keepPast != null) {
            next = KeepPast.withAgentsPruning(next);
        }
        String problem = PolicyOptions.watermarkProblem(next.values());
        if (!problem.isEmpty()) {
            throw mistake(problem);
        }
        return next;
    }

    private static NamedValues values(ArchiveSettings settings) {
        StringBuilder text = new StringBuilder();
        for (Setting setting : Setting.values()) {
            String source = settings.values().containsKey(setting) ? "" : " (default)";
            String value = SettingValues.text(setting, settings.value(setting));
            text.append("%-15s %s%s\n".formatted(setting.word() + ":", value, source));
        }
        NamedValues values = NamedValues.shownAs(text.toString());
        for (Setting setting : Setting.values()) {
            values.signed(setting.word().replace('-', '_'), settings.value(setting));
        }
        return values;
    }
}
