package org.scoutfs.archive.store;

import java.util.Arrays;
import org.scoutfs.fs.LongTable;

/**
 * Maps inode numbers or hashes to Unix times. It has no object for each entry, which garbage collections would copy.
 * Not thread-safe.
 */
final class TimeTable {
    private final LongTable<Time> times = new LongTable<>();

    /** Entries that follow each other mostly share their time. */
    private Time lastPut = new Time(0);

    private record Time(long seconds) {}

    int size() {
        return times.size();
    }

    /** Returns 0 for an unknown key. */
    long get(long key) {
        Time time = times.get(key);
        return time == null ? 0 : time.seconds;
    }

    void put(long key, long seconds) {
        if (lastPut.seconds != seconds) {
            lastPut = new Time(seconds);
        }
        times.put(key, lastPut);
    }

    void putIfLater(long key, long seconds) {
        put(key, Math.max(get(key), seconds));
    }

    long[] sortedKeys() {
        long[] keys = times.keys();
        Arrays.sort(keys);
        return keys;
    }

    /** Removes the entries with the earliest times, until no more than {@code count} are left. */
    void keepLatest(int count) {
        if (size() <= count) {
            return;
        }
        long[] keys = sortedKeys();
        long[] seconds = Arrays.stream(keys).map(this::get).toArray();
        long[] sorted = seconds.clone();
        Arrays.sort(sorted);
        long lastRemoved = sorted[keys.length - count - 1];
        for (long limit : new long[] {lastRemoved - 1, lastRemoved}) {
            for (int i = 0; i < keys.length && size() > count; i++) {
                if (seconds[i] <= limit) {
                    times.remove(keys[i]);
                }
            }
        }
    }
}
