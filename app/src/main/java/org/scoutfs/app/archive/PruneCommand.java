package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.prune.Prune;
import org.scoutfs.archive.prune.PruneOptions;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.Setting;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scoutfs archive prune}. */
@Command(
        name = "prune",
        description = {
            "Delete archive copies that no file needs any more.",
            "These are copies of removed files and of versions that are neither present nor recorded, unless an"
                    + " earlier state needs them that is kept. Packs that are mostly dead are repacked. Agents may run"
                    + " meanwhile."
        },
        footer = {
            "",
            "A backup or snapshot of the metadata device may need what is removed here.",
            "Ends with 1 if something stays because it is damaged or cannot be read.",
            "scoutfs-prune@MOUNT.timer starts one each week.",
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
            converter = Seconds.class,
            description = "Keep earlier states of the volume for this time, with the contents that they need: archive"
                    + " restore --at can go back as far. Default: the volume's setting keep-past, or"
                    + " --min-age if that is longer or the volume has no such setting.")
    private @Nullable Long keepStates;

    @Option(
            names = {"-n", "--dry-run"},
            description = "Only say which objects would be removed.")
    private boolean dryRun;

    private PruneOptions options(ArchiveSettings settings) {
        long keepPast = minAge == null
                ? settings.value(Setting.KEEP_PAST)
                : Math.max(minAge, settings.values().getOrDefault(Setting.KEEP_PAST, 0L));
        return new PruneOptions(
                minAge == null ? MIN_AGE_SECONDS : minAge, keepStates == null ? keepPast : keepStates, dryRun);
    }

    @Override
    public Integer call() throws FsException, IOException {
        try (Host host = Host.system();
                ArchiveTarget.Opened opened = target.open(host, false)) {
            PruneOptions options = options(opened.stores().settings());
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
