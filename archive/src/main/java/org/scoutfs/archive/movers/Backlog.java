package org.scoutfs.archive.movers;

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
 * The files of a {@link SharedQueue} that wait, and those that have come back. Files wait in lines, which take turns at
 * the movers. All threads.
 */
final class Backlog<T> {
    private final HostClock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** The files that a mover may get. The line whose turn it is comes first. */
    private final SequencedMap<Integer, Deque<Item<T>>> movable = new LinkedHashMap<>();

    private final Map<Integer, Deque<Item<T>>> kept = new HashMap<>();
    private final List<SharedQueue.Returned<T>> returned = new ArrayList<>();
    private final Set<Share<T>> away = new HashSet<>();
    private long movableWeight;
    private int movableFiles;

    /** @param weight its bytes, and something for the work of any file */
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

    /** Whether no file waits, is with a mover, or has come back. */
    boolean isIdle() {
        return locked(() -> kept.isEmpty() && movable.isEmpty() && away.isEmpty() && returned.isEmpty());
    }

    /** Takes files for this host, first those that no mover may get. It ends with the file that reaches the weight. */
    List<T> take(int line, int maxFiles, long weight) {
        return locked(() -> {
            List<Item<T>> items = new ArrayList<>();
            long left = weight - remove(kept, line, maxFiles, weight, items);
            removeMovable(line, maxFiles, left, items);
            return items.stream().map(Item::file).toList();
        });
    }

    /** Takes files for a mover; null if there are none. */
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

    /** Returns a file that waits and that a mover may get, and leaves it there. */
    Optional<T> peek() {
        return locked(() -> movable.values().stream().findFirst().map(line -> line.getLast().file));
    }

    private void removeMovable(int line, int maxFiles, long weight, List<Item<T>> into) {
        int before = into.size();
        movableWeight -= remove(movable, line, maxFiles, weight, into);
        movableFiles -= into.size() - before;
    }

    /** Returns the weight of what it has removed. */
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

    /** Whether the files of a batch are still wanted. */
    boolean isAway(Share<T> share) {
        return locked(() -> away.contains(share));
    }

    /** @param done the positions of the files that the mover has done */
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

    /** Waits at most so long until a file comes back, if any is with a mover. */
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

    /** Forgets the files of a line, also those that are with movers. */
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
