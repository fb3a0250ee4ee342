package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.FsException;

/** Runs one step for several stores at the same time, and does not wait for a store that hangs. */
final class StoreSteps {
    private static final long POLL_MS = 500;
    private static final long OTHERS_HANG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final StoreSet stores;
    private final SessionThreads threads;

    /** The work for one store. It returns whether the work is complete. */
    @FunctionalInterface
    interface Step<T> {
        boolean run(T store) throws FsException, IOException, InterruptedException;
    }

    /**
     * The result of running a step for several stores.
     *
     * @param incomplete the stores for which the step returned false
     * @param down the stores that have failed or hang, with the reasons
     */
    record Outcome<T>(Set<T> incomplete, Map<T, IOException> down) {}

    StoreSteps(StoreSet stores, SessionThreads threads) {
        this.stores = stores;
        this.threads = threads;
    }

    /**
     * Runs a step for each of the given stores, in parallel, and waits for the results.
     *
     * @param hangNanos the wait for a store ends when its calls have made no progress for this long, unless it is the
     *     only store
     * @param late ends the wait for all stores when it returns true
     * @throws FsException if the volume has failed
     */
    <T> Outcome<T> run(
            List<T> some, Function<T, ArchiveStore> storeOf, long hangNanos, BooleanSupplier late, Step<T> step)
            throws FsException, InterruptedException {
        Map<T, FutureTask<Boolean>> running = new LinkedHashMap<>();
        for (T store : some) {
            FutureTask<Boolean> task = new FutureTask<>(() -> step.run(store));
            running.put(store, task);
            threads.start("archive-step", task::run);
        }
        BooleanSupplier over = () -> running.entrySet().stream()
                .allMatch(task -> task.getValue().isDone()
                        || stores.all().size() > 1 && stores.stalledNanos(storeOf.apply(task.getKey())) >= hangNanos);
        while (!over.getAsBoolean() && !late.getAsBoolean()) {
            threads.await(POLL_MS, over);
        }
        Outcome<T> outcome = new Outcome<>(new LinkedHashSet<>(), new LinkedHashMap<>());
        for (Map.Entry<T, FutureTask<Boolean>> task : running.entrySet()) {
            try {
                if (!task.getValue().isDone()) {
                    throw new IOException(storeOf.apply(task.getKey()).location() + " does not answer");
                }
                if (!Tasks.await(task.getValue())) {
                    outcome.incomplete.add(task.getKey());
                }
            } catch (IOException e) {
                outcome.down.put(task.getKey(), e);
            }
        }
        return outcome;
    }

    /** Runs a step for a store whose failure must not hold up the caller. Returns why it has failed, or null. */
    @Nullable
    IOException runOne(ArchiveStore store, BooleanSupplier late, Step<ArchiveStore> step)
            throws FsException, InterruptedException {
        return run(List.of(store), one -> one, OTHERS_HANG_NANOS, late, step)
                .down
                .get(store);
    }
}
