package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.prune.Prune;
import org.scoutfs.archive.prune.PruneOptions;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.error.FsException;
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
            "",
            "Example:",
            "  scoutfs archive prune -p /mnt/volume --store /mnt/cold --min-age 30d --dry-run"
        })
public final class PruneCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--min-age",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "1d",
            description = "Keep objects that were written within this time; default ${DEFAULT-VALUE}.")
    private long minAge;

    @Option(
            names = "--keep-states",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "Keep earlier states of the volume for this time, with the contents that they need: archive"
                    + " restore --at can go back as far. Default: as --min-age.")
    private @Nullable Long keepStates;

    @Option(
            names = {"-n", "--dry-run"},
            description = "Only say which objects would be removed.")
    private boolean dryRun;

    @Override
    public Integer call() throws FsException, IOException {
        PruneOptions options = new PruneOptions(minAge, keepStates == null ? minAge : keepStates, dryRun);
        long problems = 0;
        try (Host host = Host.system()) {
            List<ArchiveStore> stores = target.stores(host);
            AgentLog log = target.log();
            try (Volume volume = target.volume(stores)) {
                Ownership.requireOwner(volume, stores);
                for (ArchiveStore store : stores) {
                    Prune.Result result = new Prune(volume, store, host, log, options).run();
                    log.plain((stores.size() == 1 ? "" : store.location() + ": ") + result.summary(dryRun));
                    problems += result.problems();
                }
            }
        }
        return problems == 0 ? 0 : 1;
    }
}
