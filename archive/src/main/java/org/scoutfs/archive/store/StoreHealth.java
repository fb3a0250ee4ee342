package org.scoutfs.archive.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * Runs calls to one store on threads that may be abandoned, and tracks whether it answers, and how fast. Thread-safe.
 */
public final class StoreHealth {
    /** A store whose calls have made no progress for this long is tried after the other stores. */
    static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A store whose calls have made no progress for this long counts as down. */
    static final long HANG_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How long after a failure a store is not probed. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The maximum number of calls in flight. It limits the threads that a hanging store can block. */
    private static final int MAX_CALLS = 256;

    private static final long SLOWEST_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * Each choice among stores lowers a store's mean read time by one part in this number, so that a slow store is
     * retried now and then.
     */
    private static final int DECAY_DIVISOR = 64;

    private final ArchiveStore store;
    private final Host host;
    private final boolean alone;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicBoolean probing = new AtomicBoolean();

    private volatile @Nullable IOException failure;
    private volatile long failedNanos;

    /** The mean duration of the latest reads. Updates are not atomic, because a lost measurement does no harm. */
    private volatile long readNanos;

    @GuardedBy("this")
    private long seenProgress = -1;

    @GuardedBy("this")
    private long seenNanos;

    /**
     * Creates the tracker.
     *
     * @param alone whether this is the only store, so that nothing is gained by avoiding it
     */
    StoreHealth(ArchiveStore store, Host host, boolean alone) {
        this.store = store;
        this.host = host;
        this.alone = alone;
    }

    /**
     * Returns for how long calls have been in flight without any of them ending. The time counts from when this method
     * first saw the stall.
     */
    synchronized long stalledNanos() {
        long now = host.clock().nanoTime();
        long progress = store.progress();
        if (progress != seenProgress || progress < 0) {
            seenProgress = progress;
            seenNanos = now;
        }
        if (now - seenNanos >= SLOW_NANOS) {
            // Probe the store: one long call, such as the sync of a large object, is no stall if others are answered.
            startProbe();
        }
        return now - seenNanos;
    }

    /** Whether reads are slow only because of the bandwidth limit, while the store itself answers. */
    boolean isOnlyLimited() {
        return store.links().down().isThrottling() && stalledNanos() < SLOW_NANOS;
    }

    /**
     * Whether to keep waiting for a slow read instead of repeating it in another store. If the store answers other
     * calls, this host's network link may be full, and a second read would only add to the load. For a waiting program,
     * the second read is worth that risk.
     */
    boolean isOnlyBusy(long waitedNanos) {
        return isOnlyLimited()
                || !StoreLink.isAwaited() && waitedNanos < StoreSet.TIMEOUT_NANOS && stalledNanos() < 2 * SLOW_NANOS;
    }

    /** Whether the store has failed a moment ago, so that even a reader without another copy should not try it yet. */
    public boolean isPaused() {
        return failure != null && host.clock().nanoTime() - failedNanos < PAUSE_NANOS;
    }

    /**
     * Returns why the store should be avoided now; null if it may be used, and always for the only store. A store that
     * has failed is probed in the background.
     */
    @Nullable
    IOException whyDown() {
        return alone ? null : whyNoAnswer();
    }

    /** Returns why the store does not answer, even if it is the only store; null if it answers. */
    @Nullable
    IOException whyNoAnswer() {
        IOException why = alone ? null : failure;
        if (why != null && !isPaused()) {
            startProbe();
        }
        return why == null ? whyHanging() : why;
    }

    @Nullable
    IOException whyHanging() {
        return stalledNanos() >= HANG_NANOS ? timeout(HANG_NANOS) : null;
    }

    private void startProbe() {
        if (probing.compareAndSet(false, true)) {
            host.threads().platform("archive-probe", this::probe);
        }
    }

    private void probe() {
        try {
            store.check(Need.READ);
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

    void recordRead(long tookNanos) {
        long before = readNanos;
        readNanos = before == 0 ? tookNanos : (7 * before + tookNanos) / 8;
    }

    void recordSlow() {
        readNanos = SLOWEST_NANOS;
    }

    /** Whether the store is down or stalled, or has just been found slow. */
    boolean isSlow() {
        return expectedNanos() >= SLOWEST_NANOS;
    }

    /** Returns the expected duration of the next read. */
    public long expectedNanos() {
        return whyDown() != null ? Long.MAX_VALUE : stalledNanos() >= SLOW_NANOS ? SLOWEST_NANOS + 1 : readNanos;
    }

    /**
     * Returns {@link #expectedNanos} for a choice among stores, and lowers the mean read time a little, so that a slow
     * store is eventually retried.
     */
    long expectedNanosAndDecay() {
        long expected = expectedNanos();
        long mean = readNanos;
        readNanos = mean - mean / DECAY_DIVISOR;
        return expected;
    }

    /** Whether this is the only store. Its calls then run on the caller's thread. */
    boolean isAlone() {
        return alone;
    }

    /** Runs a call on a thread of its own, unless the store is the only one. */
    <T> CompletableFuture<T> start(StoreSet.Call<T> call) {
        if (alone) {
            return run(call, Runnable::run);
        }
        if (calls.incrementAndGet() > MAX_CALLS) {
            calls.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new IOException(store.location() + " has not answered " + MAX_CALLS + " requests"));
        }
        CompletableFuture<T> answer =
                run(call, work -> host.threads().platform("archive-call", StoreLink.inheritAwaited(work)));
        CompletableFuture<T> _ = answer.whenComplete((_, _) -> calls.decrementAndGet());
        return answer;
    }

    static <T> CompletableFuture<T> run(StoreSet.Call<T> call, Executor thread) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                answer.complete(call.run());
            } catch (IOException | RuntimeException | Error e) {
                answer.completeExceptionally(e);
            }
        });
        return answer;
    }

    /** Waits until one of some calls has ended, and returns whether one has in time. */
    static boolean awaitAny(HostClock clock, Collection<? extends CompletableFuture<?>> calls, long nanos)
            throws InterruptedIOException {
        if (calls.stream().anyMatch(CompletableFuture::isDone)) {
            return true;
        }
        CompletableFuture<?> any = CompletableFuture.anyOf(calls.toArray(CompletableFuture<?>[]::new));
        ReentrantLock lock = new ReentrantLock();
        Condition ended = lock.newCondition();
        CompletableFuture<?> _ = any.whenComplete((_, _) -> {
            lock.lock();
            try {
                ended.signal();
            } finally {
                lock.unlock();
            }
        });
        lock.lock();
        try {
            for (long left = nanos; !any.isDone() && left > 0; ) {
                left = clock.awaitNanos(lock, ended, left);
            }
            return any.isDone();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a store to answer");
        } finally {
            lock.unlock();
        }
    }

    /** Returns what an ended call has returned, or throws what it has thrown. */
    static <T> T result(CompletableFuture<T> call) throws IOException {
        return switch (call.isCompletedExceptionally() ? call.exceptionNow() : null) {
            case null -> call.resultNow();
            case IOException e -> throw e;
            case RuntimeException e -> throw e;
            case Throwable e -> throw (Error) e;
        };
    }
}
