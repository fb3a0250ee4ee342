package org.scoutfs.archive.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.HostClock;

/**
 * A set of concurrent calls whose results the caller takes in the order in which they end. A call that the caller no
 * longer waits for keeps running, and its result is dropped or {@linkplain #abandon cleaned up}. Not thread-safe.
 *
 * @param <K> the key that identifies a call
 */
final class Attempts<K, T> {
    private final HostClock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<Ended<K, T>> ended = new ArrayDeque<>();
    private final List<K> running = new ArrayList<>();

    /** Takes the results of all calls once the caller has stopped waiting. It is used under the lock. */
    private @Nullable Consumer<T> cleanUp;

    /** How a call has ended. */
    record Ended<K, T>(K key, @Nullable T value, @Nullable Throwable failure, long tookNanos) {
        /** Returns what the call has returned, or throws what it has thrown. */
        T get() throws IOException {
            return switch (failure) {
                case null -> Objects.requireNonNull(value);
                case IOException e -> throw e;
                case RuntimeException e -> throw e;
                case Error e -> throw e;
                default -> throw new IllegalStateException(failure);
            };
        }
    }

    /** Decides on which thread a call runs. */
    @FunctionalInterface
    interface Starter {
        Starter HERE = Runnable::run;

        void start(Runnable call) throws IOException;
    }

    Attempts(HostClock clock) {
        this.clock = clock;
    }

    void start(K key, Starter starter, StoreSet.Call<T> call) {
        running.add(key);
        long start = clock.nanoTime();
        try {
            starter.start(() -> {
                try {
                    T value = call.run();
                    end(new Ended<>(key, value, null, clock.nanoTime() - start));
                } catch (IOException | RuntimeException | Error e) {
                    end(new Ended<>(key, null, e, 0));
                }
            });
        } catch (IOException e) {
            end(new Ended<>(key, null, e, 0));
        }
    }

    private void end(Ended<K, T> call) {
        Consumer<T> late;
        lock.lock();
        try {
            late = cleanUp;
            if (late == null) {
                ended.add(call);
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
        if (late != null && call.value != null) {
            late.accept(call.value);
        }
    }

    /** Stops waiting. The results that were not taken, and those that still come, are given to {@code cleanUp}. */
    void abandon(Consumer<T> cleanUp) {
        List<Ended<K, T>> left;
        lock.lock();
        try {
            this.cleanUp = cleanUp;
            left = List.copyOf(ended);
            ended.clear();
        } finally {
            lock.unlock();
        }
        left.forEach(this::end);
    }

    /** Returns the keys of the calls whose results were not taken yet. */
    List<K> running() {
        return List.copyOf(running);
    }

    /** Waits for the next call to end. Returns null if none does in time. */
    @Nullable
    Ended<K, T> next(long timeoutNanos) throws InterruptedIOException {
        lock.lock();
        try {
            for (long left = timeoutNanos; ended.isEmpty() && left > 0; ) {
                left = clock.awaitNanos(lock, changed, left);
            }
            Ended<K, T> next = ended.poll();
            if (next != null) {
                running.remove(next.key);
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a store to answer");
        } finally {
            lock.unlock();
        }
    }
}
