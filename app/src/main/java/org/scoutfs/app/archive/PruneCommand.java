package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Setting;
import org.scoutfs.archive.prune.Prune;
import org.scoutfs.archive.prune.PruneOptions;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.cli.command.HelpLayout;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive prune}: deletes the old states and unneeded copies in the stores. */
@Command(
        name = "prune",
        description = {
            "Permanently delete old states of the catalog, and the copies that are no longer needed,"
                    + " from the stores.",
            "It deletes earlier states that are older than --keep-states. Then it deletes the copies of"
                    + " removed files and of earlier data versions, unless a file or a remaining state needs"
                    + " them. What it deletes can no longer be restored or undeleted. Packs that are mostly"
                    + " obsolete are rewritten to free their space, and small ones are merged. Agents may keep"
                    + " running."
        },
        footer = {
            "",
            "A backup or snapshot of the metadata device may still need the copies that prune" + " deletes.",
            "The exit code is 1 if something was kept because it is damaged or cannot be read, or if deleting"
                    + " the past would give a full store no room.",
            "scoutfs-prune@MOUNT.timer runs this command once a week.",
            "",
            "Examples:",
            "  scoutfs archive prune -p /mnt/volume",
            "  scoutfs archive prune -p /mnt/volume --store cold --min-age 30d --dry-run"
        })
public final class PruneCommand extends CommandWithHelp implements Callable<Integer> {
    private static final long MIN_AGE_SECONDS = TimeUnit.DAYS.toSeconds(1);

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--min-age",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "Keep objects that were written within this time; default 1d.")
    private @Nullable Long minAge;

    @Option(
            names = "--keep-states",
            paramLabel = "TIME",
            converter = SettingValues.Past.class,
            description = "Keep earlier states of the catalog for this long, with the contents that they need."
                    + " 'archive restore --at' can go back this far. Default: the volume's setting keep-past,"
                    + " or --min-age if that is longer or the volume has no such setting.")
    private @Nullable Long keepStates;

    @Option(
            names = {"-n", "--dry-run"},
            description = "Delete nothing; only list the objects that would be removed.")
    private boolean dryRun;

    @Option(
            order = HelpLayout.RARE,
            names = "--discard-lost-states",
            description = "Give up the states of the catalog that are missing or damaged. The removed and overwritten"
                    + " files that only they had are deleted, even if the states turn up later.")
    private boolean discardsLost;

    @Option(
            order = HelpLayout.RARE,
            names = "--discard-past",
            description = "Delete the states that are within keep-past but older than --keep-states even if the store"
                    + " is full and that may give it no room.")
    private boolean discardsPast;

    private PruneOptions options(ArchiveSettings settings) {
        long keepPast = minAge == null
                ? settings.value(Setting.KEEP_PAST)
                : Math.max(minAge, settings.values().getOrDefault(Setting.KEEP_PAST, 0L));
        return new PruneOptions(
                minAge == null ? MIN_AGE_SECONDS : minAge,
                keepStates == null ? keepPast : keepStates,
                dryRun,
                settings.value(Setting.KEEP_PAST),
                discardsLost,
                discardsPast);
    }

    @Override
    public Integer call() throws FsException, IOException {
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, false)) {
            PruneOptions options = options(opened.stores().settings());
            SettingWarnings.ofPrune(opened.stores().settings(), options.keepStatesSeconds())
                    .forEach(opened.log()::problem);
            List<ArchiveStore> stores = opened.stores().all();
            long problems = opened.stores().missing().size();
            if (opened.stores().targets(opened.volume()).isEmpty()) {
                Ownership.requireOwner(opened.volume(), stores);
            }
            for (ArchiveStore store : stores) {
                if (Ownership.awaitsAdoption(opened.volume(), store)) {
                    opened.log().problem(Ownership.adoptionText(store));
                    problems++;
                    continue;
                } else if (!Ownership.isOwner(opened.volume(), store)) {
                    opened.log().plain(store.location() + ": not pruned, since it belongs to another volume");
                    continue;
                }
                try {
                    Prune.Result result = new Prune(opened.volume(), store, host, opened.log(), options).run();
                    opened.log().plain((stores.size() == 1 ? "" : store.location() + ": ") + result.summary(dryRun));
                    problems += result.problems();
                } catch (IOException e) {
                    if (stores.size() == 1) {
                        throw e;
                    }
                    opened.log().problem("cannot prune " + store.location() + ": " + Reason.of(e));
                    problems++;
                }
            }
            return problems == 0 ? 0 : 1;
        }
    }
}
