package org.scoutfs.counter;

import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The counters of one mount by name, and what else of it is measured. Safe for all threads; look a counter up once and
 * keep it.
 */
public final class Counters {
    private final ConcurrentSkipListMap<String, Counter> counters = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<String, LongSupplier> gauges = new ConcurrentSkipListMap<>();
    private final ConcurrentSkipListMap<String, Latencies> latencies = new ConcurrentSkipListMap<>();
    private final ConcurrentHashMap<Class<?>, Object> groups = new ConcurrentHashMap<>();
    private final Set<Corruption> reported = ConcurrentHashMap.newKeySet();
    private final Troubles troubles = new Troubles();

    /** The counter of this name, made on first use; the same object for the same name. */
    public Counter get(String name) {
        return counters.computeIfAbsent(name, _ -> new Counter());
    }

    /**
     * Several counters that a class uses together, made on first use: one look-up for objects that come and go with
     * each commit.
     *
     * @param maker gets them from the counters it is given
     */
    public <T> T group(Class<T> type, Function<Counters, T> maker) {
        Object known = groups.get(type);
        return type.cast(known == null ? groups.computeIfAbsent(type, any -> maker.apply(this)) : known);
    }

    /** What goes wrong now. */
    public Troubles troubles() {
        return troubles;
    }

    /** Whether nothing of this kind was reported before. */
    boolean isFirst(Corruption kind) {
        return reported.add(kind);
    }

    /** Present values in name order, a copy. */
    public SortedMap<String, Long> snapshot() {
        SortedMap<String, Long> values = new TreeMap<>();
        counters.forEach((name, counter) -> values.put(name, counter.get()));
        return values;
    }

    /**
     * Enters a value that goes up and down, in place of an earlier one of this name.
     *
     * @param value asked at each look, by any thread; never waits
     */
    public void gauge(String name, LongSupplier value) {
        gauges.put(name, value);
    }

    /** Present values of {@link #gauge}s in name order, a copy. */
    public SortedMap<String, Long> gauges() {
        SortedMap<String, Long> values = new TreeMap<>();
        gauges.forEach((name, value) -> values.put(name, value.getAsLong()));
        return values;
    }

    /** The latencies of this kind of operation, made on first use; the same object for the same name. */
    public Latencies latencies(String operation) {
        return latencies.computeIfAbsent(operation, name -> new Latencies());
    }

    /** All {@link #latencies(String)} in name order, a copy. */
    public SortedMap<String, Latencies> latencies() {
        return new TreeMap<>(latencies);
    }
}
