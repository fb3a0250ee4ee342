package org.scoutfs.fuse.transport;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.WaitCause;

/**
 * What the current request has waited for, and how long. Belongs to a reader, which alone uses it but for {@link #now},
 * {@link #what} and {@link #outerBegin}; waits allocate nothing. A request that does not wait costs nothing here.
 */
public final class WaitTimes implements CallerThread.Wait {
    /** Waits that lie deeper in one another count for the last one that has room. */
    private static final int DEPTH = 8;

    /** All waits for one cause. */
    private static final class Share {
        long nanos;
        int count;
        long longestNanos;

        @Nullable
        Object longest;
    }

    /** A wait that is not over. */
    private static final class Level {
        WaitCause cause = WaitCause.LOCK;
        Object what = "";
        long begin;
    }

    private final LongSupplier clock;
    private final Map<WaitCause, Share> shares = new EnumMap<>(WaitCause.class);
    private final Level[] levels = new Level[DEPTH];
    private int depth;
    private long since;
    private long last;
    private volatile @Nullable WaitCause now;

    WaitTimes(LongSupplier clock) {
        this.clock = clock;
        for (WaitCause cause : WaitCause.values()) {
            shares.put(cause, new Share());
        }
        for (int i = 0; i < DEPTH; i++) {
            levels[i] = new Level();
        }
    }

    /** The next request is about to wait for the first time. */
    void restart() {
        for (Share share : shares.values()) {
            share.nanos = 0;
            share.count = 0;
            share.longestNanos = 0;
            share.longest = null;
        }
        depth = 0;
        since = clock.getAsLong();
        last = since;
    }

    WaitTimes begin(WaitCause cause, Object what) {
        long moment = clock.getAsLong();
        if (depth > 0) {
            count(moment);
        }
        last = moment;
        if (depth < DEPTH) {
            Level level = levels[depth];
            level.cause = cause;
            level.what = what;
            level.begin = moment;
            now = cause;
        }
        depth++;
        return this;
    }

    /** The wait that began last is over. */
    @Override
    public void close() {
        long moment = clock.getAsLong();
        count(moment);
        last = moment;
        depth--;
        if (depth < DEPTH) {
            Level level = levels[depth];
            Share share = share(level.cause);
            share.count++;
            if (moment - level.begin >= share.longestNanos) {
                share.longestNanos = moment - level.begin;
                share.longest = level.what;
            }
            now = depth > 0 ? levels[depth - 1].cause : null;
        }
    }

    private void count(long moment) {
        share(levels[Math.min(depth, DEPTH) - 1].cause).nanos += moment - last;
    }

    private Share share(WaitCause cause) {
        return Objects.requireNonNull(shares.get(cause));
    }

    /** When it began to wait for the first time. */
    public long since() {
        return since;
    }

    public long nanos(WaitCause cause) {
        return share(cause).nanos;
    }

    public int count(WaitCause cause) {
        return share(cause).count;
    }

    /** What the longest wait of this kind was for; null if there was none. */
    public @Nullable Object longest(WaitCause cause) {
        return share(cause).longest;
    }

    /** For other threads: what is waited for at this moment, null if nothing. */
    @Nullable
    WaitCause now() {
        return now;
    }

    /** For other threads, after {@link #now}: what in particular. It may be of the wait before or after. */
    Object what() {
        return levels[Math.clamp(depth, 1, DEPTH) - 1].what;
    }

    /** As {@link #what}: when the outermost wait began that is not over. */
    long outerBegin() {
        return levels[0].begin;
    }
}
