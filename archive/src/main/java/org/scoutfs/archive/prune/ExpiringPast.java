package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/** Says what a store loses by a shorter past, for the administrator who has to confirm that. */
public final class ExpiringPast {
    private ExpiringPast() {}

    /**
     * Returns the states that a prune would give up for their age, as words that complete "the store loses ..."; empty
     * if there are none.
     *
     * @throws IOException if that is unknown
     */
    public static String describe(Volume volume, ArchiveStore store, HostClock clock, long keepSeconds)
            throws FsException, IOException {
        long now = clock.wallTime().seconds();
        Catalog own = new Catalog(store.storage(), clock);
        List<CatalogState> states = new ArrayList<>(own.pruner(now, true).expired(keepSeconds));
        for (Inheritance inherited : Inheritance.in(store)) {
            Catalog catalog = new Catalog(inherited.storage(), clock);
            if (InheritancePruner.isExpired(volume, inherited, catalog, keepSeconds, now)) {
                states.addAll(catalog.allStates());
            }
        }
        store.checkPresent();
        if (states.isEmpty() && !own.expected().missing().isEmpty()) {
            throw new IOException(own.expected().describe(own.expected().missing()));
        }
        LongSummaryStatistics times =
                states.stream().mapToLong(CatalogState::unixSeconds).summaryStatistics();
        return states.isEmpty()
                ? ""
                : Counted.of(states.size(), "state") + " from " + Prune.time(times.getMin()) + " to "
                        + Prune.time(times.getMax()) + ", with the removed and overwritten files of that time";
    }
}
