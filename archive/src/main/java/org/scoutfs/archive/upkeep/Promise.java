package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KeepPast;

/** Says what a store does about a want. */
@FunctionalInterface
interface Promise {
    /** The duty of a store. */
    enum Duty {
        NONE,
        /** The store keeps one copy, if it has any. */
        KEEP,
        /** The lack of a copy is damage, unless the store has a twin by a record of its own. */
        HAVE
    }

    Duty of(Want want) throws IOException;

    /**
     * Returns what a store has promised: the copies of its own records, and of those of the stores whose heir it is.
     *
     * @param cutOff the Unix time after which the volume keeps its past
     */
    static Promise of(long store, ArchiveSettings settings, Past past, long cutOff) {
        Map<Long, Long> horizons = new HashMap<>();
        horizons.put(store, KeepPast.horizon(settings, store));
        settings.stores().stream()
                .filter(known -> settings.isRetiredInto(known.id(), store))
                .forEach(known -> horizons.put(known.id(), KeepPast.horizon(settings, known.id())));
        return want -> {
            long owner = want.record().store();
            CatalogState state = want.state();
            long horizon = horizons.getOrDefault(owner, horizons.getOrDefault(store, 0L));
            if (want.kind() == Want.Kind.OUTDONE && owner != store
                    || state != null && past.endOf(state) <= Math.max(cutOff, horizon)) {
                return Duty.NONE;
            }
            // When each store had its own catalog, it did not keep its copies for the catalogs of the others.
            boolean promised = state == null
                    || state.unixSeconds() > horizon
                            && !past.isDropped(state)
                            && (state.history().store() == 0 || state.history().store() == owner);
            return promised && horizons.containsKey(owner) ? Duty.HAVE : Duty.KEEP;
        };
    }
}
