package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.scoutfs.error.FsException;

/** Some steps that all stores take together. A store that fails or hangs is left out of the later ones. */
final class StoreRound {
    private final StoreSteps steps;
    private final long hangNanos;
    private final BooleanSupplier late;
    private final Map<StoreTasks, IOException> down = new LinkedHashMap<>();
    private final Set<StoreTasks> incomplete = new HashSet<>();

    /** The limits are those of {@link StoreSteps#run}. */
    StoreRound(StoreSteps steps, long hangNanos, BooleanSupplier late) {
        this.steps = steps;
        this.hangNanos = hangNanos;
        this.late = late;
    }

    /** Runs a step for the stores at the same time. */
    void each(List<StoreTasks> stores, StoreSteps.Step<StoreTasks> step) throws FsException, InterruptedException {
        StoreSteps.Outcome<StoreTasks> outcome = steps.run(
                stores.stream().filter(store -> !down.containsKey(store)).toList(),
                StoreTasks::store,
                hangNanos,
                late,
                step);
        outcome.down().forEach((store, why) -> store.work().failed(why));
        down.putAll(outcome.down());
        incomplete.addAll(outcome.incomplete());
    }

    /** Runs a step for one store after the other. */
    void inTurn(List<StoreTasks> stores, StoreSteps.Step<StoreTasks> step) throws FsException, InterruptedException {
        for (StoreTasks store : stores) {
            each(List.of(store), step);
        }
    }

    /** Returns the stores that have failed or hang, with the reasons. */
    Map<StoreTasks, IOException> down() {
        return down;
    }

    /** Returns the stores for which a step has returned false. */
    Set<StoreTasks> incomplete() {
        return incomplete;
    }
}
