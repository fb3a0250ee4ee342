package org.scoutfs.archive;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.scoutfs.host.HostClock;

/** Measures how fast a byte counter has grown in the last minute. Not thread-safe. */
public final class ByteRate {
    public static final long WINDOW_SECONDS = 60;

    private final HostClock clock;
    private final LongSupplier count;
    private final List<Sample> samples = new ArrayList<>();

    private record Sample(long nanos, long bytes) {}

    public ByteRate(HostClock clock, LongSupplier count) {
        this.clock = clock;
        this.count = count;
        samples.add(new Sample(clock.nanoTime(), count.getAsLong()));
    }

    /** Reads the counter, and returns the rate in bytes per second. It must be called several times a minute. */
    public long sample() {
        Sample now = new Sample(clock.nanoTime(), count.getAsLong());
        samples.add(now);
        while (now.nanos - samples.get(1).nanos >= TimeUnit.SECONDS.toNanos(WINDOW_SECONDS)) {
            samples.removeFirst();
        }
        Sample first = samples.getFirst();
        return Math.round(
                1e9 * (now.bytes - first.bytes) / Math.max(TimeUnit.SECONDS.toNanos(1), now.nanos - first.nanos));
    }
}
