package org.scoutfs.archive.copy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Finds the position that may be saved while the writer has files: the last one before which none of them came. One
 * thread.
 */
final class SafePositions {
    /** A new position replaces the last one beyond so many. */
    private static final int MAX_POSITIONS = 10_000;

    /** The files that hold the position back, with the numbers of their arrival, in that order. */
    private final SequencedMap<Long, Long> held = new LinkedHashMap<>();

    private final Deque<Reached> reached = new ArrayDeque<>();
    private long arrivals;

    private record Reached(long arrivals, SeqEntry done, StorePosition.@Nullable Skipped skipped) {}

    void hold(long ino) {
        held.putIfAbsent(ino, ++arrivals);
    }

    void free(long ino) {
        held.remove(ino);
    }

    /** Returns how many files hold the position back. */
    int size() {
        return held.size();
    }

    /** Returns null if there is no new position. */
    @Nullable
    StorePosition next(StorePosition now) {
        if (!reached.isEmpty() && (reached.getLast().arrivals == arrivals || reached.size() >= MAX_POSITIONS)) {
            reached.removeLast();
        }
        reached.add(new Reached(arrivals, new SeqEntry(now.seq(), now.ino()), now.skipped()));
        Reached safe = null;
        while (!reached.isEmpty() && hasPassed(reached.getFirst().arrivals)) {
            safe = reached.remove();
        }
        return safe == null
                ? null
                : new StorePosition(safe.done.seq(), safe.done.ino(), now.again(), both(safe.skipped, now.skipped()));
    }

    private boolean hasPassed(long count) {
        return held.isEmpty() || held.firstEntry().getValue() > count;
    }

    /** A range that was read again since may have its files in the writer. */
    private static StorePosition.@Nullable Skipped both(
            StorePosition.@Nullable Skipped then, StorePosition.@Nullable Skipped now) {
        return then == null || now == null
                ? then == null ? now : then
                : new StorePosition.Skipped(
                        Math.min(then.firstSeq(), now.firstSeq()),
                        Math.max(then.lastSeq(), now.lastSeq()),
                        Math.max(then.files(), now.files()));
    }

    /** Forgets all positions, and the files that the writer has given up. */
    void reset(StoreWriter writer) {
        reached.clear();
        held.keySet().removeIf(ino -> !writer.contains(ino));
    }
}
