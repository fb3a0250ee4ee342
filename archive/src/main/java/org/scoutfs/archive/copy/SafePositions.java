package org.scoutfs.archive.copy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.StorePosition;

/**
 * Finds the position in the index of changes that is safe to save while files are still being copied: the latest
 * position that lies before all of these files. Not thread-safe.
 */
final class SafePositions {
    /** The maximum number of remembered positions. Beyond it, a new position replaces the last one. */
    private static final int MAX_POSITIONS = 10_000;

    /**
     * The files that are still being copied, and that the saved position must not pass, each with its arrival number,
     * in the order of arrival.
     */
    private final SequencedMap<Long, Long> held = new LinkedHashMap<>();

    private final Deque<Reached> reached = new ArrayDeque<>();
    private long arrivals;

    /** A position without its files to retry, which are many. */
    private record Reached(long arrivals, StorePosition position) {}

    void hold(long ino) {
        held.putIfAbsent(ino, ++arrivals);
    }

    void free(long ino) {
        held.remove(ino);
    }

    /** Returns how many files are still being copied, and so keep the saved position from advancing. */
    int size() {
        return held.size();
    }

    /**
     * Notes the position that the archiver has reached in the index of changes, and returns the latest position that
     * has become safe to save; null if there is no new one.
     */
    @Nullable
    StorePosition next(StorePosition now) {
        if (!reached.isEmpty() && (reached.getLast().arrivals == arrivals || reached.size() >= MAX_POSITIONS)) {
            reached.removeLast();
        }
        reached.add(new Reached(arrivals, now.with(new TreeSet<>(), now.skipped())));
        Reached safe = null;
        while (!reached.isEmpty() && hasPassed(reached.getFirst().arrivals)) {
            safe = reached.remove();
        }
        return safe == null ? null : safe.position.with(now.again(), union(safe.position.skipped(), now.skipped()));
    }

    private boolean hasPassed(long count) {
        return held.isEmpty() || held.firstEntry().getValue() > count;
    }

    /**
     * Returns the union of two ranges of the index that have failed files to retry. The older range is kept, because
     * its files may have been read again and still be in the writer.
     */
    private static StorePosition.@Nullable Skipped union(
            StorePosition.@Nullable Skipped then, StorePosition.@Nullable Skipped now) {
        return then == null || now == null
                ? then == null ? now : then
                : new StorePosition.Skipped(
                        Math.min(then.firstSeq(), now.firstSeq()),
                        Math.max(then.lastSeq(), now.lastSeq()),
                        Math.max(then.files(), now.files()));
    }

    /** Forgets all positions, and the files that the writer no longer has. */
    void reset(StoreWriter writer) {
        reached.clear();
        held.keySet().removeIf(ino -> !writer.contains(ino));
    }
}
