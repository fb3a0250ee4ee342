package org.scoutfs.archive.stores;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.transfer.Awaited;
import org.scoutfs.host.Host;

/** Whether one store answers, and how fast. All threads. */
final class StoreHealth {
    /** A store whose calls have made no progress for so long is asked after the others. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A store whose calls have made no progress for so long counts as down. */
    static final long HANG_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A store that has failed is left alone for so long. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Limits the threads that a store which hangs for ever can keep. */
    private static final int MAX_CALLS = 256;

    private static final long SLOWEST_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Each choice makes a store look faster by this part, so that a slow one is tried again now and then. */
    private static final int FORGETTING = 64;

    private final ArchiveStore store;
    private final Host host;
    private final boolean alone;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicBoolean probing = new AtomicBoolean();

    private volatile @Nullable IOException failure;
    private volatile long failedNanos;

    /** The mean time of the latest reads. A measurement that is lost in a race does no harm. */
    private volatile long readNanos;

    @GuardedBy("this")
    private long seenProgress = -1;

    @GuardedBy("this")
    private long seenNanos;

    /** @param alone whether it is the only store, so that nothing is gained by avoiding it */
    StoreHealth(ArchiveStore store, Host host, boolean alone) {
        this.store = store;
        this.host = host;
        this.alone = alone;
    }

    /** Returns for how long calls have been in flight without any of them ending, as far as this was asked. */
    synchronized long stalledNanos() {
        long now = host.clock().nanoTime();
        long progress = store.activity().progress();
        if (progress != seenProgress || store.activity().isIdle()) {
            seenProgress = progress;
            seenNanos = now;
        }
        if (now - seenNanos >= SLOW_NANOS) {
            // One long call, such as the sync of a large object, is no stall if the store answers another one.
            startProbe();
        }
        return now - seenNanos;
    }

    /** Whether reads wait for the limit on bandwidth, while the store itself answers. */
    boolean isOnlyLimited() {
        return store.links().down().isHoldingBack() && stalledNanos() < SLOW_NANOS;
    }

    /**
     * Whether a read that takes long is better waited for than repeated elsewhere. If the store answers other calls,
     * the link of this host may be full, and a second read would only fill it more. A waiting program takes that
     * chance.
     */
    boolean isOnlyBusy(long waitedNanos) {
        return isOnlyLimited()
                || !Awaited.isNow() && waitedNanos < StoreSet.TIMEOUT_NANOS && stalledNanos() < 2 * SLOW_NANOS;
    }

    /** Whether it has failed a moment ago. */
    boolean isPaused() {
        return failure != null && host.clock().nanoTime() - failedNanos < PAUSE_NANOS;
    }

    /**
     * Returns why it is not to be asked now; null if it may be. A store that has failed is probed in the background.
     */
    @Nullable
    IOException whyDown() {
        return alone ? null : whyNoAnswer();
    }

    /** Returns why it does not answer, also if it is the only store; null if it does. */
    @Nullable
    IOException whyNoAnswer() {
        IOException why = alone ? null : failure;
        if (why != null && !isPaused()) {
            startProbe();
        }
        return why == null && stalledNanos() >= HANG_NANOS ? timeout(HANG_NANOS) : why;
    }

    private void startProbe() {
        if (probing.compareAndSet(false, true)) {
            host.threads().platform("archive-probe", this::probe);
        }
    }

    private void probe() {
        try {
            store.checkPresent();
            failure = null;
        } catch (IOException e) {
            failed(e);
        } finally {
            probing.set(false);
        }
    }

    IOException timeout(long nanos) {
        return new IOException(
                store.location() + " has not answered for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s");
    }

    void failed(IOException why) {
        failedNanos = host.clock().nanoTime();
        failure = why;
    }

    void answered() {
        failure = null;
    }

    void read(long tookNanos) {
        long before = readNanos;
        readNanos = before == 0 ? tookNanos : (7 * before + tookNanos) / 8;
    }

    void slow() {
        readNanos = SLOWEST_NANOS;
    }

    /** Returns how long the next read may take. */
    long expectedNanos() {
        return whyDown() != null ? Long.MAX_VALUE : stalledNanos() >= SLOW_NANOS ? SLOWEST_NANOS + 1 : readNanos;
    }

    /** As {@link #expectedNanos}, before a choice among stores. */
    long choose() {
        long expected = expectedNanos();
        long mean = readNanos;
        readNanos = mean - mean / FORGETTING;
        return expected;
    }

    /** Whether calls run on the thread of the caller. */
    boolean isAlone() {
        return alone;
    }

    /** Runs a call on a thread of its own. */
    void start(Runnable call) throws IOException {
        if (calls.incrementAndGet() > MAX_CALLS) {
            calls.decrementAndGet();
            throw new IOException(store.location() + " has not answered " + MAX_CALLS + " requests");
        }
        Runnable handedOver = Awaited.handOver(call);
        host.threads().platform("archive-call", () -> {
            try {
                handedOver.run();
            } finally {
                calls.decrementAndGet();
            }
        });
    }
}
