package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.StateObjects;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.pool.KnownStore;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Removes the inherited catalogs whose last state is too old, and keeps all that the others need. */
record InheritancePruner(
        Volume volume,
        ArchiveStore store,
        HostClock clock,
        PruneOptions options,
        Report report,
        Deletions.Guard guard) {
    /**
     * Call it after the store's own states were added to the needs, and before contents are removed.
     *
     * @return false if an inherited state is lost, so that it is unknown which copies are needed
     */
    boolean run(List<Inheritance> all, NeedReader needs, long now) throws FsException, IOException {
        List<Inheritance> expired = new ArrayList<>();
        for (Inheritance inherited : all) {
            Catalog catalog = new Catalog(inherited.storage(), clock);
            if (options.discardsLost()) {
                discardLost(inherited, catalog);
            }
            if (isExpired(volume, inherited, catalog, options.keepStatesSeconds(), now)) {
                expired.add(inherited);
                continue;
            }
            List<String> gaps = needs.readInherited(inherited);
            if (!gaps.isEmpty() && !(options.discardsLost() && options.dryRun())) {
                store.checkPresent();
                report.problem("no contents are removed: " + gaps.getFirst() + ". " + Prune.LOST_STATES_ADVICE);
                return false;
            }
            expectPresentStates(catalog);
        }
        for (Inheritance inherited : options.dryRun() ? List.<Inheritance>of() : expired) {
            guard.check();
            if (needs.needsListsOf(inherited)) {
                inherited.removeCatalog();
            } else {
                inherited.remove();
            }
        }
        return true;
    }

    /** If the last state is missing, the time of the retirement stands for its age. */
    static boolean isExpired(Volume volume, Inheritance inherited, Catalog catalog, long keepSeconds, long now)
            throws FsException, IOException {
        long cutOff = now - keepSeconds;
        if (catalog.expected().lacksLatest()) {
            KnownStore retired = ArchiveSettings.read(volume).store(inherited.retired());
            return retired != null && retired.state() == KnownStore.State.RETIRED && retired.sinceSeconds() <= cutOff;
        }
        CatalogState latest = catalog.latest();
        // The agent's clock may have been wrong, so the time at which the heir got the state counts too.
        return latest == null
                || (catalog.storedSeconds(latest) <= cutOff
                        && (latest.unixSeconds() <= cutOff || latest.unixSeconds() > now));
    }

    private void discardLost(Inheritance inherited, Catalog catalog) throws FsException, IOException {
        List<CatalogState> damaged = report.discarded(catalog);
        if (!options.dryRun()) {
            guard.check();
            StateObjects.delete(inherited.storage(), damaged);
            catalog.expected().begin();
        }
    }

    /** Gives an inherited catalog a note of its expected states, if it lacks one. */
    private void expectPresentStates(Catalog catalog) throws IOException {
        try {
            if (!options.dryRun()) {
                catalog.expected().begin();
            }
        } catch (IOException e) {
            // A full store takes no note, and has to be pruned all the same.
            store.checkPresent();
        }
    }
}
