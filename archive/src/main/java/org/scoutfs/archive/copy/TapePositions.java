package org.scoutfs.archive.copy;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** Which position may be saved while files wait for tape: the last one before which none of them came. One thread. */
final class TapePositions {
    /** A new position replaces the last one beyond so many. */
    private static final int MAX_POSITIONS = 10_000;

    private final Deque<Reached> reached = new ArrayDeque<>();

    private record Reached(long arrivals, SeqEntry done, StorePosition.@Nullable Skipped skipped) {}

    /** Null if there is no new one. */
    @Nullable
    StorePosition next(TapeQueue queue, StorePosition now) {
        if (!reached.isEmpty() && (reached.getLast().arrivals == queue.arrivals() || reached.size() >= MAX_POSITIONS)) {
            reached.removeLast();
        }
        reached.add(new Reached(queue.arrivals(), new SeqEntry(now.seq(), now.ino()), now.skipped()));
        Reached safe = null;
        while (!reached.isEmpty() && queue.hasPassed(reached.getFirst().arrivals)) {
            safe = reached.remove();
        }
        return safe == null
                ? null
                : new StorePosition(safe.done.seq(), safe.done.ino(), now.again(), both(safe.skipped, now.skipped()));
    }

    /** A range that was read again since may have its files in the queue. */
    private static StorePosition.@Nullable Skipped both(
            StorePosition.@Nullable Skipped then, StorePosition.@Nullable Skipped now) {
        return then == null || now == null
                ? then == null ? now : then
                : new StorePosition.Skipped(
                        Math.min(then.firstSeq(), now.firstSeq()),
                        Math.max(then.lastSeq(), now.lastSeq()),
                        Math.max(then.files(), now.files()));
    }

    void clear() {
        reached.clear();
    }
}
