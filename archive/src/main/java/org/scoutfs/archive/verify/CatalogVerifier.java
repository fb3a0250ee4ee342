package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.prune.Prune;
import org.scoutfs.archive.record.CatalogMark;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Verifies that the catalog of a store, and those that it has inherited, have all their states and can be read. Not
 * thread-safe.
 */
final class CatalogVerifier {
    private final ArchiveStore store;
    private final HostClock clock;
    private final AgentLog log;
    private final boolean repair;

    private int lost;
    private String lostText = "";
    private String historyText = "";
    private boolean latestIsLost;

    CatalogVerifier(ArchiveStore store, HostClock clock, AgentLog log, boolean repair) {
        this.store = store;
        this.clock = clock;
        this.log = log;
        this.repair = repair;
    }

    /**
     * Reports the missing and damaged states, and returns their number.
     *
     * @param readsAll if false, only the latest state is read, and the others only have to be there
     */
    int verify(Volume volume, boolean readsAll) throws FsException, IOException {
        log.progress("verifying the catalog");
        Catalog catalog = new Catalog(store.storage(), clock);
        countMissing(catalog);
        boolean lacksLatest = lost > 0 && catalog.expected().lacksLatest();
        List<CatalogState> states = catalog.allStates();
        List<CatalogState> damaged =
                damaged(catalog, readsAll || states.isEmpty() ? states : List.of(states.getLast()));
        // The latest state has a note of its own.
        noteDamaged(
                store.storage(),
                damaged.stream()
                        .filter(state -> !state.equals(states.getLast()))
                        .count());
        latestIsLost = lacksLatest || (!states.isEmpty() && damaged.contains(states.getLast()));
        for (Inheritance inherited : Inheritance.in(store)) {
            Catalog past = new Catalog(inherited.storage(), clock);
            countMissing(past);
            checkHistory(volume, inherited, past.latest());
            noteDamaged(
                    inherited.storage(),
                    damaged(past, readsAll ? past.allStates() : List.of()).size());
        }
        // Only a run that has read all states knows that none is damaged any more.
        if (readsAll || !lostText.isEmpty() || !historyText.isEmpty()) {
            String ofStates = lostText.isEmpty() ? "" : lostText + ". " + Prune.LOST_STATES_ADVICE;
            String between = lostText.isEmpty() || historyText.isEmpty() ? "" : ". ";
            store.damage().set(DamageNotes.LOST_STATES, historyText + between + ofStates);
        }
        if (states.isEmpty() && CatalogMark.hasVanished(volume, store)) {
            log.problem("the whole catalog of " + store.location() + " is missing");
            lost++;
            latestIsLost = true;
        }
        if (latestIsLost) {
            reportLatest(catalog);
        } else if (lost > 0) {
            log.problem("only earlier states of the catalog are damaged: they cannot be restored. "
                    + Prune.LOST_STATES_ADVICE);
        }
        return lost + (historyText.isEmpty() ? 0 : 1);
    }

    /**
     * Without the history of an inherited past, nobody knows in which of its states an inode number means the same
     * file.
     */
    private void checkHistory(Volume volume, Inheritance inherited, @Nullable CatalogState latest)
            throws FsException, IOException {
        if (latest == null || !History.isLost(volume, inherited.retired(), inherited.storage())) {
            return;
        }
        store.checkPresent();
        String lacks = Storages.where(inherited.storage().location(), StoreHistory.NAME) + " is missing or damaged";
        String advice = "copy the object '" + StoreHistory.NAME + "' of the retired store there";
        if (repair) {
            History.beginWith(volume, inherited.storage(), latest);
            log.plain(
                    lacks + "; made anew. 'undelete' now reaches only the last inherited state, and 'restore --at' all"
                            + " of them. To change that, " + advice);
        } else {
            historyText =
                    lacks + ", so 'undelete' does not find the files of that past: " + advice + ", or add --repair";
            log.problem(historyText);
        }
    }

    boolean isLatestLost() {
        return latestIsLost;
    }

    private void countMissing(Catalog catalog) throws IOException {
        BitSet missing = catalog.expected().missing();
        if (!missing.isEmpty()) {
            store.checkPresent();
            lostText = catalog.expected().describe(missing);
            log.problem("the catalog is damaged: " + lostText);
        }
        lost += missing.cardinality();
    }

    private List<CatalogState> damaged(Catalog catalog, List<CatalogState> states) throws FsException, IOException {
        List<CatalogState> damaged =
                catalog.verify(states, problem -> log.problem("the catalog is damaged: " + problem));
        lost += damaged.size();
        return damaged;
    }

    private void noteDamaged(ObjectStorage control, long states) {
        if (lostText.isEmpty() && states > 0) {
            lostText = Counted.of(states, "state") + " of the catalog in " + control.location() + " cannot be read";
        }
    }

    private void reportLatest(Catalog catalog) throws IOException {
        store.damage()
                .add(new DamageNotes.Note(
                        DamageNotes.CATALOG, "catalog", "the latest state of the catalog is damaged or missing"));
        if (repair) {
            catalog.requestRebuild();
            log.plain("the agent writes a complete new state of the catalog within ten minutes, or when it is started");
        } else {
            log.problem("the latest state cannot be restored: 'scoutfs archive verify --all --repair' makes the agent"
                    + " write a new one");
        }
    }
}
