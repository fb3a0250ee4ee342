package org.scoutfs.archive.hosts;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;

/**
 * The files of a {@link SharedQueue} that wait, that are with movers (helping agents of other hosts), and that have
 * come back from them. Files wait in numbered sub-queues, called lines, which take turns in giving batches to movers.
 * Thread-safe.
 */
final class Backlog<T> {
    private final HostClock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** The waiting files that a mover may get, by line. The line whose turn it is comes first. */
    private final SequencedMap<Integer, Deque<Item<T>>> movable = new LinkedHashMap<>();

    private final Map<Integer, Deque<Item<T>>> kept = new HashMap<>();
    private final List<SharedQueue.Returned<T>> returned = new ArrayList<>();
    private final Set<Share<T>> away = new HashSet<>();
    private long movableWeight;
    private int movableFiles;

    /**
     * A file in the backlog.
     *
     * @param weight the file's bytes, plus a fixed amount for the work that any file causes
     */
    record Item<T>(T file, int line, long weight) {}

    /** The files of one batch. */
    static final class Share<T> {
        final List<Item<T>> items;

        private Share(List<Item<T>> items) {
            this.items = items;
        }

        long weight() {
            return items.stream().mapToLong(Item::weight).sum();
        }
    }

    Backlog(HostClock clock) {
        this.clock = clock;
    }

    private <R> R locked(Supplier<R> step) {
        lock.lock();
        try {
            return step.get();
        } finally {
            lock.unlock();
        }
    }

    void add(Item<T> item, boolean isMovable) {
        boolean _ = locked(() -> {
            movableWeight += isMovable ? item.weight : 0;
            movableFiles += isMovable ? 1 : 0;
            return (isMovable ? movable : kept)
                    .computeIfAbsent(item.line, _ -> new ArrayDeque<>())
                    .add(item);
        });
    }

    long movableWeight() {
        return locked(() -> movableWeight);
    }

    int movableFiles() {
        return locked(() -> movableFiles);
    }

    boolean isEmpty(int line) {
        return locked(() -> !kept.containsKey(line) && !movable.containsKey(line));
    }

    /** Whether the backlog is empty: no file waits, is with a mover, or has come back. */
    boolean isIdle() {
        return locked(() -> kept.isEmpty() && movable.isEmpty() && away.isEmpty() && returned.isEmpty());
    }

    /**
     * Takes files of one sub-queue for this host, first those that no other host may get. It stops after the file with
     * which their total weight (bytes, plus a fixed amount per file) reaches {@code weight}.
     */
    List<T> take(int line, int maxFiles, long weight) {
        return locked(() -> {
            List<Item<T>> items = new ArrayList<>();
            long left = weight - remove(kept, line, maxFiles, weight, items);
            removeMovable(line, maxFiles, left, items);
            return items.stream().map(Item::file).toList();
        });
    }

    /** Takes a batch of files for another host's agent, from the sub-queue whose turn it is; null if there are none. */
    @Nullable
    Share<T> share(long weight) {
        lock.lock();
        try {
            if (movable.isEmpty()) {
                return null;
            }
            Map.Entry<Integer, Deque<Item<T>>> line = movable.pollFirstEntry();
            movable.put(line.getKey(), line.getValue());
            Share<T> share = new Share<>(new ArrayList<>());
            removeMovable(line.getKey(), Batch.MAX_FILES, weight, share.items);
            away.add(share);
            return share;
        } finally {
            lock.unlock();
        }
    }

    /** Returns any waiting file that a mover may get, without removing it. */
    Optional<T> peek() {
        return locked(() -> movable.values().stream().findFirst().map(line -> line.getLast().file));
    }

    private void removeMovable(int line, int maxFiles, long weight, List<Item<T>> into) {
        int before = into.size();
        movableWeight -= remove(movable, line, maxFiles, weight, into);
        movableFiles -= into.size() - before;
    }

    /** Moves files of a line into a list, up to the limits. Returns their total weight. */
    private long remove(Map<Integer, Deque<Item<T>>> lines, int line, int maxFiles, long weight, List<Item<T>> into) {
        Deque<Item<T>> items = lines.getOrDefault(line, new ArrayDeque<>(0));
        long removed = 0;
        while (!items.isEmpty() && into.size() < maxFiles && removed < weight) {
            into.add(items.remove());
            removed += into.getLast().weight;
        }
        if (items.isEmpty()) {
            lines.remove(line);
        }
        return removed;
    }

    /** Whether a batch is still with a mover, and its files were not cleared meanwhile. */
    boolean isAway(Share<T> share) {
        return locked(() -> away.contains(share));
    }

    /**
     * Takes the files of a batch back from a mover.
     *
     * @param done the positions in the batch of the files that the mover has done
     */
    void giveBack(Share<T> share, BitSet done) {
        lock.lock();
        try {
            if (away.remove(share)) {
                for (int i = 0; i < share.items.size(); i++) {
                    Item<T> item = share.items.get(i);
                    returned.add(new SharedQueue.Returned<>(item.file, item.line, done.get(i)));
                }
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    boolean hasFilesAway() {
        return locked(() -> !away.isEmpty());
    }

    boolean hasReturned() {
        return locked(() -> !returned.isEmpty());
    }

    List<SharedQueue.Returned<T>> takeReturned() {
        return locked(() -> {
            List<SharedQueue.Returned<T>> all = List.copyOf(returned);
            returned.clear();
            return all;
        });
    }

    /** Waits up to {@code nanos} for a file to come back. Returns at once if no mover has any. */
    void awaitReturned(long nanos) throws InterruptedException {
        lock.lock();
        try {
            for (long left = nanos; left > 0 && returned.isEmpty() && !away.isEmpty(); ) {
                left = clock.awaitNanos(lock, changed, left);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Drops all files of a line, including those that are with movers. */
    void clear(int line) {
        lock.lock();
        try {
            kept.remove(line);
            removeMovable(line, Integer.MAX_VALUE, Long.MAX_VALUE, new ArrayList<>());
            away.removeIf(share -> share.items.getFirst().line == line);
            returned.removeIf(file -> file.line() == line);
        } finally {
            lock.unlock();
        }
    }
}
