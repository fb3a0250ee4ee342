package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.Pruned;
import org.scoutfs.archive.prune.KeptObjects;
import org.scoutfs.archive.prune.PackPruner;
import org.scoutfs.archive.prune.Pruner;
import org.scoutfs.archive.prune.Pruning;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.CommandWithHelp;
import org.scoutfs.error.Counted;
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
                    + " earlier state needs them that is kept. Agents may run meanwhile."
        },
        footer = {
            "",
            "A backup or snapshot of the metadata device may need what is removed here.",
            "",
            "Example:",
            "  scoutfs archive prune -p /mnt/volume --store /mnt/tape --min-age 30d --dry-run"
        })
public final class PruneCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(
            names = "--min-age",
            paramLabel = "TIME",
            converter = Seconds.class,
            defaultValue = "1d",
            description = "Keep objects that were written or brought back within this time; default ${DEFAULT-VALUE}.")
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
        try (Host host = Host.system()) {
            List<ArchiveStore> stores = target.stores(host);
            AgentLog log = target.log();
            try (Volume volume = target.volume(stores)) {
                Ownership.requireOwner(volume, stores);
                // what was changed or removed a moment ago counts as changed or removed
                volume.sync();
                for (ArchiveStore store : stores) {
                    log.plain((stores.size() == 1 ? "" : store.location() + ": ") + prune(volume, store, host, log));
                }
            }
        }
        return 0;
    }

    private String prune(Volume volume, ArchiveStore store, Host host, AgentLog log) throws FsException, IOException {
        Catalog catalog = new Catalog(store.storage(), host.clock());
        Pruned states = catalog.prune(keepStates == null ? minAge : keepStates, dryRun);
        if (!states.states().isEmpty()) {
            log.plain((dryRun ? "would remove " : "removed ")
                    + Counted.of(states.states().size(), "state") + " of the catalog");
        }
        KeptObjects history = KeptObjects.of(catalog, store);
        Pruning pruning = store.version() >= 3
                ? new PackPruner(volume, store, host.clock(), log, history, minAge, dryRun)
                : new Pruner(volume, store, host.clock(), log, history, minAge, dryRun);
        pruning.prune();
        return pruning.summary();
    }
}
