package org.scoutfs.archive.agent;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;

/**
 * Tells the status, the log and the {@link StateListener} how the catalog of one store is doing. Not thread-safe,
 * except for the methods that say so.
 */
final class CatalogReport {
    private static final String TASK = "catalog";

    private final ArchiveContext context;
    private final ArchiveStore store;
    private final StateListener listener;

    /** The {@link StateListener#records} at the last look, and the Unix time since which it is that. */
    private long records;

    private long recordsSeconds;

    /** The value of that counter which the latest state includes. */
    private long savedRecords;

    private volatile @Nullable CatalogState state;
    private volatile String remark = "";
    private volatile String problem = "";

    CatalogReport(ArchiveContext context, ArchiveStore store, StateListener listener) {
        this.context = context;
        this.store = store;
        this.listener = listener;
    }

    /** Returns the part of the agent's status that is about the catalog. Thread-safe. */
    AgentStatus.Catalog status(String progress) {
        CatalogState latest = state;
        return new AgentStatus.Catalog(
                latest == null ? "" : latest.name(),
                latest == null ? 0 : latest.unixSeconds(),
                listener.copiedSeconds(),
                progress,
                remark);
    }

    /** Notes that the latest state has all that the volume had when the listener's counter had this value. */
    void saved(long recordsBefore) {
        savedRecords = recordsBefore;
    }

    /** Returns the value for {@link #saved}. Call it before the volume is read. */
    long records() {
        return listener.records();
    }

    /** @param writer null if the store only copies */
    void show(@Nullable CatalogState latest, @Nullable StateWriter writer) {
        if (records != listener.records()) {
            records = listener.records();
            recordsSeconds = context.nowSeconds();
        }
        if (latest == null) {
            return;
        }
        // Of a copied state, only the time tells which records it has.
        savedRecords = latest.unixSeconds() > recordsSeconds ? records : savedRecords;
        listener.latestIs(latest, savedRecords);
        remark = writer == null ? "" : writer.shortfall();
        state = latest;
    }

    /** Returns whether the catalog has not been up to date since a failure. Thread-safe. */
    boolean isFailing() {
        return !problem.isEmpty();
    }

    void clearFailure() {
        problem = "";
        context.log().troubles().clearStoreFailure(store.id(), TASK);
    }

    /** Reports a failure, and logs it unless it repeats the last one. Thread-safe. */
    void failed(Exception e) {
        String why = SessionThreads.reason(e);
        if (!context.volume().isAlive()) {
            return;
        }
        AgentLog log = context.log();
        log.troubles().reportStoreFailure(store.id(), TASK, "its catalog of names is not up to date: " + why);
        if (!why.equals(problem)) {
            problem = why;
            log.problem("the catalog of names in " + store.location() + " is not up to date, will try again: " + why);
        }
    }
}
