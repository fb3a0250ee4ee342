package org.scoutfs.archive.agent;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;

/** Is told of the states of one store's catalog, for a store that copies them elsewhere. All threads. */
public interface StateListener {
    /** The listener of a store that keeps its catalog only where it is written. */
    StateListener NONE = new StateListener() {};

    /** Returns how often files have got records so far. */
    default long records() {
        return 0;
    }

    /**
     * Is called each time that the catalog is current.
     *
     * @param recordsBefore {@link #records} before the volume was read
     */
    default void latestIs(@Nullable CatalogState state, long recordsBefore) {}

    /** Returns lines for the status of the agent. */
    default String status() {
        return "";
    }
}
