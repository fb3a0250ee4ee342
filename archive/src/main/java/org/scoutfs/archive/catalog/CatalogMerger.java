package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.error.FsException;

/** Merges several segments into one. States may be published meanwhile. Thread-safe. */
final class CatalogMerger {
    private static final MergeRule RULE = new MergeRule(4);
    static final int PAUSE_RECORDS = 1 << 16;

    private final StoredSegments segments;
    private final StoredStates states;

    /**
     * The result of a merge.
     *
     * @param old the segments that were merged
     * @param one the segment that has their records; null if nothing in them exists any more
     */
    record Merged(List<Segment> old, @Nullable Segment one) {}

    CatalogMerger(StoredSegments segments, StoredStates states) {
        this.segments = segments;
        this.states = states;
    }

    /** Is called now and then during a long merge. */
    @FunctionalInterface
    interface Pause {
        void during(List<Segment> merging) throws FsException, IOException;
    }

    /**
     * Merges segments of a state, which may take long. Returns null if the state has too few segments to need a merge.
     *
     * @param busy the segments that another merge is reading; only newer ones are merged
     */
    @Nullable
    Merged merge(CatalogState state, List<Segment> busy, Pause pause) throws FsException, IOException {
        List<Segment> all = states.segments(state);
        int due = RULE.segmentsToMerge(
                all.stream().takeWhile(segment -> !busy.contains(segment)).toList());
        if (due == 0) {
            return null;
        }
        List<Segment> some = all.subList(0, due);
        // Records may be dropped only if the oldest segment is included. Otherwise an older record could reappear.
        CatalogSource records = due == all.size() ? segments.existing(some) : segments.all(some);
        // Users also search the closed histories that the first state of a migrated volume has built on.
        long oldestSeq = due == all.size()
                ? states.listAll().stream()
                        .filter(other -> other.history().equals(state.history())
                                || other.history().store() != 0)
                        .mapToLong(CatalogState::seq)
                        .filter(seq -> seq != 0)
                        .min()
                        .orElse(0)
                : 0;
        long[] count = {0};
        CatalogSource kept = visitor -> records.forEach(record -> {
            if (!RemovalIndex.isObsolete(record, oldestSeq)) {
                visitor.record(record);
            }
            if (++count[0] % PAUSE_RECORDS == 0) {
                pause.during(some);
            }
        });
        return new Merged(
                some,
                segments.write(kept, some.stream().mapToLong(Segment::unpacked).sum()));
    }

    /**
     * Publishes a state of the same moment in which the merged segment replaces the old ones.
     *
     * @param state the state that was merged, or a later one built on it
     * @return the new state, or {@code state} if it no longer has the old segments
     */
    CatalogState replace(CatalogState state, Merged merged) throws IOException {
        List<Segment> all = new ArrayList<>(states.segments(state));
        int at = Collections.indexOfSubList(all, merged.old);
        if (at < 0) {
            // A purge has replaced them, so the merged one may have names that it has erased.
            if (merged.one != null) {
                segments.withdraw(merged.one);
            }
            return state;
        }
        List<Segment> replaced = all.subList(at, at + merged.old.size());
        replaced.clear();
        if (merged.one != null) {
            replaced.add(merged.one);
        }
        return states.publish(state.history(), state, all, at + 1, state.seq(), state.unixSeconds());
    }
}
