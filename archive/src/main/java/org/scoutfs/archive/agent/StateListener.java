package org.scoutfs.archive.agent;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;

/** Is notified of the states of one store's catalog, for a store that copies them to other media. Thread-safe. */
public interface StateListener {
    /** The listener for a store that does not copy its catalog anywhere. */
    StateListener NONE = new StateListener() {};

    /** Returns the number of records that were set on files so far. */
    default long records() {
        return 0;
    }

    /**
     * Is called each time that the catalog is up to date, with its latest state.
     *
     * @param recordsBefore the result of {@link #records} just before the volume was read
     */
    default void latestIs(@Nullable CatalogState state, long recordsBefore) {}

    /** Returns lines for the status of the agent. */
    default String status() {
        return "";
    }
}
