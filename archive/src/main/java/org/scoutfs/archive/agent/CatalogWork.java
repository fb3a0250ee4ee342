package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Keeps the catalog in one store up to date while this agent is the one that archives into it: then the volume can be
 * made anew from the store. A thread of its own calls {@link #turn}.
 */
public final class CatalogWork implements AutoCloseable {
    private final Volume volume;
    private final StoreWork store;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private @Nullable CommittedChanges changes;
    private @Nullable CatalogKeeper keeper;
    private volatile String status = "";
    private String lastProblem = "";

    public CatalogWork(Volume volume, StoreWork store, HostClock clock, AgentLog log, BooleanSupplier stop) {
        this.volume = volume;
        this.store = store;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
    }

    /**
     * Lines of a name and a value: when the latest state was, and what the catalog has cost since this agent was
     * started. Any thread.
     */
    public String status() {
        return status;
    }

    /**
     * Adds a state with what has changed, if this agent archives into the store. Problems are told, and the next turn
     * tries again.
     */
    void turn() throws InterruptedException {
        if (!store.isHeld() || stop.getAsBoolean()) {
            forget();
            return;
        }
        try {
            update();
            lastProblem = "";
        } catch (IOException e) {
            forget();
            problem(Reason.of(e));
        } catch (FsException e) {
            forget();
            if (volume.isAlive()) {
                problem(Failures.line(e));
            }
        }
    }

    private void problem(String why) {
        if (!why.equals(lastProblem)) {
            lastProblem = why;
            log.problem("the catalog of names in " + store.store().location() + " is not up to date, will try again: "
                    + why);
        }
    }

    /** @throws IOException if the store does not answer */
    public void update() throws FsException, IOException, InterruptedException {
        CatalogKeeper kept = keeper;
        if (kept == null) {
            CommittedChanges opened = volume.changes();
            if (opened == null) {
                return;
            }
            changes = opened;
            kept = new CatalogKeeper(new Catalog(store.store().storage(), clock), opened, clock);
            keeper = kept;
        }
        CatalogState state = kept.update();
        if (state != null) {
            CatalogKeeper.Costs costs = kept.costs();
            status = "catalog_time %d\ncatalog_records %d\ncatalog_bytes %d\ncatalog_ms %d\n"
                    .formatted(state.unixSeconds(), costs.records(), costs.bytes(), costs.nanos() / 1_000_000);
            kept.merge();
        }
    }

    private void forget() {
        CatalogKeeper kept = keeper;
        CommittedChanges opened = changes;
        keeper = null;
        changes = null;
        try (opened) {
            if (kept != null) {
                kept.close();
            }
        } catch (IOException e) {
            // only what was not published goes
        }
    }

    @Override
    public void close() {
        forget();
    }
}
