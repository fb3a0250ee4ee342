package org.scoutfs.archive.sim;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.scoutfs.sim.Outcome;
import org.scoutfs.sim.Scenario;

/** Runs seeds one after the other, and prints each finding. A single seed prints all that happens. */
final class SeedRange {
    private SeedRange() {}

    /** Throws the first finding after the last seed. Returns what has occurred. */
    static Set<Event> run(
            long first, int rounds, BiFunction<Long, Consumer<String>, ArchiveSimulation.Result> simulation) {
        Map<Event, Integer> seedsWith = new EnumMap<>(Event.class);
        List<AssertionError> findings = new ArrayList<>();
        long traces = 0;
        long seconds = 0;
        for (long seed = first; seed < first + rounds; seed++) {
            try {
                ArchiveSimulation.Result result =
                        simulation.apply(seed, rounds == 1 ? System.out::println : Scenario.SILENT);
                result.events().keySet().forEach(event -> seedsWith.merge(event, 1, Integer::sum));
                traces = traces * 31 + result.trace();
                seconds += result.virtualSeconds();
            } catch (AssertionError e) {
                System.out.printf(
                        "%.1500s%n    replay with -Dscoutfs.rounds=1 -Dscoutfs.seed=%d%n",
                        Outcome.ownFrames(e.getMessage()), seed);
                findings.add(e);
            }
            if (seed % 100 == 0) {
                System.out.println("up to seed " + seed + ": " + findings.size() + " findings");
            }
        }
        System.out.printf(
                "%d seeds from %d: %d findings, %d s of the clusters, trace %016x; seeds with each event: %s%n",
                rounds, first, findings.size(), seconds, traces, seedsWith);
        if (!findings.isEmpty()) {
            throw findings.getFirst();
        }
        return seedsWith.keySet();
    }
}
