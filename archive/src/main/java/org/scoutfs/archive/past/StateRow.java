package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.error.FsException;

/**
 * The states of one history, accessed by index, oldest first. Each is opened when it is first needed. Not thread-safe.
 */
final class StateRow {
    private final Catalog catalog;
    private final List<CatalogState> states;
    private final Map<Integer, CatalogLookup> open = new HashMap<>();

    /** A condition on the state that has a given index. */
    @FunctionalInterface
    interface Test {
        boolean holds(int index) throws FsException, IOException;
    }

    StateRow(Catalog catalog, List<CatalogState> states) {
        this.catalog = catalog;
        this.states = states;
    }

    int last() {
        return states.size() - 1;
    }

    CatalogState state(int index) {
        return states.get(index);
    }

    CatalogLookup lookup(int index) throws IOException {
        CatalogLookup lookup = open.get(index);
        if (lookup == null) {
            lookup = open.isEmpty()
                    ? catalog.lookup(state(index))
                    : catalog.lookup(state(index), open.values().iterator().next());
            open.put(index, lookup);
        }
        return lookup;
    }

    /** Returns how many states were opened. Each has cost a request to the store. */
    int opened() {
        return open.size();
    }

    /**
     * Returns the first index of a range at which a test holds, or {@code last + 1} if there is none.
     *
     * @param test once it holds for a state, it must hold for all later states
     */
    static int firstWhere(int first, int last, Test test) throws FsException, IOException {
        // Most directories and files never change, so testing the two ends is usually enough.
        if (first > last || !test.holds(last)) {
            return last + 1;
        }
        if (test.holds(first)) {
            return first;
        }
        int failing = first;
        int holding = last;
        while (holding - failing > 1) {
            // Searches in similar ranges share the roundest index between the two, and so open fewer states.
            int middle = (holding - 1) & -Integer.highestOneBit(failing ^ (holding - 1));
            if (test.holds(middle)) {
                holding = middle;
            } else {
                failing = middle;
            }
        }
        return holding;
    }
}
