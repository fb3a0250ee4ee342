package org.scoutfs.archive.space;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/** A queue in which users take turns. Not thread-safe: the caller must hold a lock. */
final class Turns<T> {
    /** The items of each user. The user whose turn it is comes first. */
    private final SequencedMap<Integer, Deque<T>> users = new LinkedHashMap<>();

    /**
     * Adds an item of a user.
     *
     * @param first whether the item goes before the user's other items
     */
    void add(int uid, T item, boolean first) {
        Deque<T> items = users.computeIfAbsent(uid, _ -> new ArrayDeque<>());
        if (first) {
            items.addFirst(item);
        } else {
            items.addLast(item);
        }
    }

    boolean isEmpty() {
        return users.isEmpty();
    }

    /** Returns the item that {@link #next} would take, without removing it. */
    T peek() {
        return users.firstEntry().getValue().element();
    }

    T next() {
        Map.Entry<Integer, Deque<T>> user = users.pollFirstEntry();
        T item = user.getValue().remove();
        if (!user.getValue().isEmpty()) {
            users.put(user.getKey(), user.getValue());
        }
        return item;
    }

    /** Returns how many items of a user wait. */
    int size(int uid) {
        Deque<T> items = users.get(uid);
        return items == null ? 0 : items.size();
    }
}
