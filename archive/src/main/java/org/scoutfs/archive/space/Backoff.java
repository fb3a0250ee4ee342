package org.scoutfs.archive.space;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import org.scoutfs.host.HostClock;

/**
 * Tracks failed keys, and pauses each for a time that doubles with each failure. New keys are ignored while the table
 * is full. Thread-safe.
 */
public final class Backoff<K> {
    private static final int MAX_KEYS = 200_000;

    private final HostClock clock;
    private final long firstNanos;
    private final long maxNanos;

    @GuardedBy("this")
    private final Map<K, Pause> pauses = new HashMap<>();

    @GuardedBy("this")
    private long sweptNanos;

    private record Pause(long endNanos, long nanos) {}

    public Backoff(HostClock clock, long firstNanos, long maxNanos) {
        this.clock = clock;
        this.firstNanos = firstNanos;
        this.maxNanos = maxNanos;
        this.sweptNanos = clock.nanoTime();
    }

    public synchronized boolean isPaused(K key) {
        Pause pause = pauses.get(key);
        return pause != null && clock.nanoTime() - pause.endNanos < 0;
    }

    public void failed(K key) {
        failed(key, firstNanos, maxNanos);
    }

    /** Pauses a key within other bounds than the usual ones. */
    synchronized void failed(K key, long leastNanos, long mostNanos) {
        long now = clock.nanoTime();
        if (now - sweptNanos >= maxNanos) {
            sweptNanos = now;
            pauses.values().removeIf(pause -> now - pause.endNanos >= maxNanos);
        }
        Pause last = pauses.get(key);
        if (last != null || pauses.size() < MAX_KEYS) {
            long nanos = Math.clamp(last == null ? 0 : 2 * last.nanos, leastNanos, mostNanos);
            pauses.put(key, new Pause(now + nanos, nanos));
        }
    }

    public synchronized void succeeded(K key) {
        pauses.remove(key);
    }

    synchronized void clear() {
        pauses.clear();
    }
}
