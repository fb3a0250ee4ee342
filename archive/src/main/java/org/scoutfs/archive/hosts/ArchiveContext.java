package org.scoutfs.archive.hosts;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * The objects that every job on a mounted volume and its stores needs. All threads share it.
 *
 * @param stop when it returns true, work ends at the next part of a file
 */
public record ArchiveContext(Volume volume, StoreSet stores, AgentLog log, BooleanSupplier stop, Pressure pressure) {
    /** From now on, the stores count as absent if this host sees only a copy of them. */
    public ArchiveContext {
        stores.all().forEach(store -> new Stamps(volume, store, stores.host()).guard());
    }

    /** Creates the context for a job that ignores the demand for space. */
    public ArchiveContext(Volume volume, StoreSet stores, AgentLog log, BooleanSupplier stop) {
        this(volume, stores, log, stop, Pressure.none(stores.clock()));
    }

    /** Creates the context for a command, which has no stop request and ends with its process. */
    public ArchiveContext(Volume volume, StoreSet stores, AgentLog log) {
        this(volume, stores, log, () -> false);
    }

    public Stamps stamps(ArchiveStore store) {
        return new Stamps(volume, store, stores.host());
    }

    public Journal journal() {
        return new Journal(volume, stores, log);
    }

    public HostClock clock() {
        return stores.clock();
    }

    /** Returns the Unix time. */
    public long nowSeconds() {
        return clock().wallTime().seconds();
    }

    /** Returns why a store cannot be written or read now; empty if no failure is known. */
    public String failureOf(long id) {
        ArchiveStore store = stores.store(id);
        IOException down = store == null ? stores.whyMissing(id) : stores.whyNoAnswer(store);
        return down == null ? log.troubles().failureOf(id) : Reason.of(down);
    }

    public boolean isStopped() {
        return stop.getAsBoolean();
    }

    public ArchiveContext with(AgentLog otherLog) {
        return new ArchiveContext(volume, stores, otherLog, stop, pressure);
    }

    public ArchiveContext until(BooleanSupplier otherStop) {
        return new ArchiveContext(volume, stores, log, otherStop, pressure);
    }
}
