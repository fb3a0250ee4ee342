package org.scoutfs.archive.tape;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** A cache that keeps the most recently used values. Thread-safe. */
final class RecentCache<K, V> {
    private final int limit;

    @GuardedBy("this")
    private final SequencedMap<K, V> values = new LinkedHashMap<>(16, 0.75f, true);

    RecentCache(int limit) {
        this.limit = limit;
    }

    synchronized @Nullable V get(K key) {
        return values.get(key);
    }

    synchronized void put(K key, V value) {
        values.put(key, value);
        if (values.size() > limit) {
            values.pollFirstEntry();
        }
    }

    synchronized void clear() {
        values.clear();
    }
}
