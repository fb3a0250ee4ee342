package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.error.FsException;

/** Reads states completely to find out whether they are sound. It reads each segment once. Not thread-safe. */
final class CatalogCheck {
    private final Catalog catalog;
    private final StoredSegments segments;
    private final StoredStates states;
    private final Map<Segment, List<ObjectException>> known = new HashMap<>();

    CatalogCheck(Catalog catalog, StoredSegments segments, StoredStates states) {
        this.catalog = catalog;
        this.segments = segments;
        this.states = states;
    }

    /**
     * Returns the states that have a failure which counts, and reports each such failure once.
     *
     * @param progress receives the number of states that were read
     */
    List<CatalogState> failing(
            List<CatalogState> some, Predicate<ObjectException> counts, Consumer<String> problems, IntConsumer progress)
            throws FsException, IOException {
        List<CatalogState> failing = new ArrayList<>();
        Set<ObjectException> reported = new HashSet<>();
        int done = 0;
        for (CatalogState state : some) {
            progress.accept(done++);
            List<ObjectException> found =
                    failures(state).stream().filter(counts).toList();
            // A state that is gone was pruned meanwhile, and is not damaged.
            if (!found.isEmpty() && catalog.has(state)) {
                found.stream().filter(reported::add).forEach(why -> problems.accept(String.valueOf(why.getMessage())));
                failing.add(state);
            }
        }
        return failing;
    }

    List<ObjectException> failures(CatalogState state) throws FsException, IOException {
        List<ObjectException> found = new ArrayList<>();
        try {
            for (Segment segment : states.segments(state)) {
                if (!known.containsKey(segment)) {
                    known.put(segment, failures(segment));
                }
                found.addAll(known.get(segment));
            }
        } catch (ObjectException e) {
            found.add(e);
        }
        return found;
    }

    private List<ObjectException> failures(Segment segment) throws FsException, IOException {
        try {
            segments.all(List.of(segment)).forEach(_ -> {});
            return List.of();
        } catch (ObjectException e) {
            return List.of(e);
        }
    }
}
