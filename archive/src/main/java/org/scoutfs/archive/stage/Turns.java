package org.scoutfs.archive.stage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/** A queue in which users take turns. The caller guards it. */
final class Turns<T> {
    /** The user whose turn it is comes first. */
    private final SequencedMap<Integer, Deque<T>> users = new LinkedHashMap<>();

    /** @param first whether it goes before the other items of the user */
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

    /** Returns what {@link #next} will take. */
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
