package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;

/** Reads states completely to find out whether they are sound. It reads each segment once. Not thread-safe. */
final class CatalogCheck {
    private final Catalog catalog;
    private final Map<Segment, Optional<ObjectException>> known = new HashMap<>();

    CatalogCheck(Catalog catalog) {
        this.catalog = catalog;
    }

    /** Returns the states that cannot be read, and reports each failure once. */
    List<CatalogState> failing(List<CatalogState> some, Consumer<String> problems) throws IOException {
        List<CatalogState> failing = new ArrayList<>();
        Set<ObjectException> reported = new HashSet<>();
        for (CatalogState state : some) {
            ObjectException why = failure(state);
            // A state that is gone was pruned meanwhile, and is not damaged.
            if (why != null && catalog.has(state)) {
                failing.add(state);
                if (reported.add(why)) {
                    problems.accept(String.valueOf(why.getMessage()));
                }
            }
        }
        return failing;
    }

    /** Returns why a state cannot be read; null if it is sound. */
    @Nullable
    ObjectException failure(CatalogState state) throws IOException {
        try {
            for (Segment segment : catalog.storedStates().segments(state)) {
                ObjectException why = failure(segment);
                if (why != null) {
                    return why;
                }
            }
            return null;
        } catch (ObjectException e) {
            return e;
        }
    }

    @Nullable
    ObjectException failure(Segment segment) throws IOException {
        if (!known.containsKey(segment)) {
            try {
                RecordCursor records = catalog.records(segment);
                while (records.get() != null) {
                    records.next();
                }
                known.put(segment, Optional.empty());
            } catch (ObjectException e) {
                known.put(segment, Optional.of(e));
            }
        }
        return Objects.requireNonNull(known.get(segment)).orElse(null);
    }

    /** Forgets the result for a segment, which was written again. */
    void forget(Segment segment) {
        known.remove(segment);
    }
}
