package org.scoutfs.archive.stores;

import java.util.function.BooleanSupplier;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.host.HostClock;

/**
 * What each job on a mounted volume and its stores needs. All threads share it.
 *
 * @param stop when it is true, work ends at the next part of a file
 */
public record ArchiveContext(Volume volume, StoreSet stores, AgentLog log, BooleanSupplier stop) {
    /** Makes the context of a command, which ends with its process. */
    public ArchiveContext(Volume volume, StoreSet stores, AgentLog log) {
        this(volume, stores, log, () -> false);
    }

    public HostClock clock() {
        return stores.clock();
    }

    /** Returns the Unix time. */
    public long nowSeconds() {
        return clock().wallTime().seconds();
    }

    public boolean isStopped() {
        return stop.getAsBoolean();
    }

    public ArchiveContext until(BooleanSupplier otherStop) {
        return new ArchiveContext(volume, stores, log, otherStop);
    }
}
