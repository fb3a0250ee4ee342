package org.scoutfs.app;

import java.util.function.LongSupplier;

/**
 * Keeps the heap of a command that runs for long near what it needs. The serial collector of Java 25 collects its old
 * generation only when that cannot grow any more, which is at a quarter of the machine's memory. A limit on the heap
 * would do too, but the upload of a huge file needs gibibytes for a while.
 */
final class HeapWatch {
    /**
     * A busy command fills its young generation five times a second. With fewer polls, its peak would be left to
     * chance.
     */
    private static final long POLL_MS = 50;

    /**
     * The young generation may have all of this, so a smaller limit would cause a collection each time that it fills.
     */
    private static final long MIN_GARBAGE_BYTES = 96L << 20;

    /** An agent takes hours to gather that much in the old generation, and would seem to leak all the while. */
    static final long MAX_POLLS = 5 * 60_000 / POLL_MS;

    private final LongSupplier usedBytes;
    private final Runnable collect;
    /** The most that a collection has left, since the last one that was due by time. */
    private long liveBytes;

    private long polls;

    HeapWatch(LongSupplier usedBytes, Runnable collect) {
        this.usedBytes = usedBytes;
        this.collect = collect;
    }

    /** Watches until the process ends. */
    static void start() {
        Runtime runtime = Runtime.getRuntime();
        HeapWatch watch = new HeapWatch(() -> runtime.totalMemory() - runtime.freeMemory(), System::gc);
        Thread.ofPlatform().name("heap-watch").daemon().start(watch::loop);
    }

    private void loop() {
        try {
            while (true) {
                Thread.sleep(POLL_MS);
                poll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void poll() {
        polls++;
        // A collection takes longer with more live objects, so a large heap waits for more garbage.
        long garbageBytes = Math.max(MIN_GARBAGE_BYTES, liveBytes / 2);
        if (polls == MAX_POLLS || usedBytes.getAsLong() > liveBytes + garbageBytes) {
            collect.run();
            // Memory that the heap has needed lately stays resident, so a lower limit would only add collections.
            liveBytes = Math.max(polls == MAX_POLLS ? 0 : liveBytes, usedBytes.getAsLong());
            polls %= MAX_POLLS;
        }
    }
}
