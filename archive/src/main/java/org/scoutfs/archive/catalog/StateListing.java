package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * Remembers the states of a catalog, so that a process which is asked again and again lists only the new ones. This
 * only saves requests: with a weekly prune, a catalog has more than 100,000 states, and {@code bench/run growth} shows
 * what undelete costs. States that prune has removed or thinned stay in the list until the caller fails to read one,
 * and calls {@link #forget}. Thread-safe.
 */
final class StateListing {
    private final ObjectStorage storage;
    private volatile List<CatalogState> whole = List.of();
    private volatile @Nullable List<CatalogState> thinned;

    StateListing(ObjectStorage storage) {
        this.storage = storage;
    }

    List<CatalogState> whole() throws IOException {
        List<CatalogState> known = whole;
        List<CatalogState> all = known.isEmpty() ? null : withNew(known);
        if (all == null) {
            thinned = null;
            all = StoredStates.list(storage, CatalogState.FOLDER, "");
        }
        whole = all;
        return all;
    }

    /**
     * Returns null unless the later names continue the numbers up to the latest state. Prune or a wrong clock may leave
     * a gap.
     */
    private @Nullable List<CatalogState> withNew(List<CatalogState> known) throws IOException {
        int latest = new ExpectedStates(storage).latest();
        List<CatalogState> all = new ArrayList<>(known);
        for (CatalogState state :
                StoredStates.list(storage, CatalogState.FOLDER, known.getLast().name())) {
            if (state.number() != all.getLast().number() + 1) {
                return null;
            }
            all.add(state);
        }
        return latest >= 0 && all.getLast().number() >= latest ? all : null;
    }

    List<CatalogState> thinned() throws IOException {
        List<CatalogState> known = thinned;
        if (known == null) {
            known = StoredStates.list(storage, CatalogState.ENDED_FOLDER, "");
            thinned = known;
        }
        return known;
    }

    void forget() {
        whole = List.of();
        thinned = null;
    }
}
