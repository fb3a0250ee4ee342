package org.scoutfs.archive.agent;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;

/** Is notified of the states of one store's catalog, for a store that copies them to other media. Thread-safe. */
public interface StateListener {
    /** The listener for a store that does not copy its catalog anywhere. */
    StateListener NONE = new StateListener() {};

    /** Returns a counter that grows each time that files have got the records of their copies in this store. */
    default long records() {
        return 0;
    }

    /**
     * Is called each time that the catalog is up to date, with its latest state.
     *
     * @param recordsBefore the value of the {@link #records} counter just before the volume was read
     */
    default void latestIs(@Nullable CatalogState state, long recordsBefore) {}

    /** Is called after the store has got changed settings of the volume. */
    default void settingsCopied() {}

    /** Returns the Unix time of the latest state that the other media have; 0 if there is none. */
    default long copiedSeconds() {
        return 0;
    }
}
