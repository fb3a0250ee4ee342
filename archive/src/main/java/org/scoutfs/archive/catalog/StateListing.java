package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.host.HostClock;

/**
 * Remembers the states of a catalog, so that a process which is asked again and again lists only the new ones. This
 * only saves requests: a catalog may have more than 100,000 states, and {@code bench/run growth} shows what
 * {@code undelete} costs. States that prune has removed stay in the list until the caller fails to read one, and calls
 * {@link #forget}. Thread-safe.
 */
final class StateListing {
    /** After this time all states are listed again, since earlier ones may have been copied from another store. */
    private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final ObjectStorage storage;
    private final HostClock clock;
    private final boolean follows;
    private volatile long listedNanos;
    private volatile List<CatalogState> known = List.of();

    /** @param follows whether each call looks for new states */
    StateListing(ObjectStorage storage, HostClock clock, boolean follows) {
        this.follows = follows;
        this.storage = storage;
        this.clock = clock;
    }

    List<CatalogState> all() throws IOException {
        List<CatalogState> before = known;
        List<CatalogState> all = before.isEmpty() || clock.nanoTime() - listedNanos >= FRESH_NANOS
                ? null
                : follows ? withNew(before) : before;
        if (all == null) {
            all = StoredStates.list(storage, "");
            listedNanos = clock.nanoTime();
        }
        known = all;
        return all;
    }

    /** Returns null unless the later names continue the numbers up to the last state. A wrong clock may leave a gap. */
    private @Nullable List<CatalogState> withNew(List<CatalogState> before) throws IOException {
        int last = ExpectedStates.last(storage, before.getLast().history());
        List<CatalogState> all = new ArrayList<>(before);
        for (CatalogState state : StoredStates.list(storage, before.getLast().name())) {
            if (state.number() != all.getLast().number() + 1
                    || !state.history().equals(all.getLast().history())) {
                return null;
            }
            all.add(state);
        }
        return last >= 0 && all.getLast().number() >= last ? all : null;
    }

    void forget() {
        known = List.of();
    }
}
