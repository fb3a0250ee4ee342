package org.scoutfs.archive.prune;

import java.io.IOException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.Pruned;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** One run of {@code scoutfs archive prune} over one store. One thread. */
public final class Prune {
    private final Volume volume;
    private final ArchiveStore store;
    private final Host host;
    private final AgentLog log;
    private final PruneOptions options;

    /** What was removed, or would be. */
    public record Result(long objects, long bytes, int states) {}

    public Prune(Volume volume, ArchiveStore store, Host host, AgentLog log, PruneOptions options) {
        this.volume = volume;
        this.store = store;
        this.host = host;
        this.log = log;
        this.options = options;
    }

    public Result run() throws FsException, IOException {
        volume.sync();
        Catalog catalog = new Catalog(store.storage(), host.clock(), host.random()::nextLong);
        Pruned states = catalog.prune(options.keepStatesSeconds(), options.dryRun());
        KeptObjects history = KeptObjects.of(catalog, store);
        Pruning pruning = store.version() >= 3
                ? new PackPruner(volume, store, host.clock(), log, history, options.minAgeSeconds(), options.dryRun())
                : new Pruner(volume, store, host.clock(), log, history, options.minAgeSeconds(), options.dryRun());
        pruning.prune();
        log.plain(pruning.summary());
        return new Result(pruning.removed, pruning.removedBytes, states.states().size());
    }
}
