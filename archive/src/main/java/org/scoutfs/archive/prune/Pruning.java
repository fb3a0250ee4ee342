package org.scoutfs.archive.prune;

import java.io.IOException;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** One run of {@code scoutfs archive prune} over a store: what it works on, and what it has removed. One thread. */
public abstract class Pruning {
    final Volume volume;
    final ArchiveStore store;
    final HostClock clock;
    final AgentLog log;
    /** What states of the catalog need. */
    final KeptObjects history;

    final long minAgeSeconds;
    final boolean dryRun;

    long kept;
    long removed;
    long removedBytes;

    Pruning(
            Volume volume,
            ArchiveStore store,
            HostClock clock,
            AgentLog log,
            KeptObjects history,
            long minAgeSeconds,
            boolean dryRun) {
        this.volume = volume;
        this.store = store;
        this.clock = clock;
        this.log = log;
        this.history = history;
        this.minAgeSeconds = minAgeSeconds;
        this.dryRun = dryRun;
    }

    public abstract void prune() throws FsException, IOException;

    final void removed(long objects, long bytes) {
        removed += objects;
        removedBytes += bytes;
    }

    final void progress() {
        log.progress("kept " + Counted.of(kept, "object") + ", removed " + removed);
    }

    public String summary() {
        return (dryRun ? "would remove " : "removed ") + removed + " objects, " + removedBytes + " bytes; kept " + kept;
    }
}
