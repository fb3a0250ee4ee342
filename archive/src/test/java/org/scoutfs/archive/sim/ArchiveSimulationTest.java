package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.sim.Outcome;
import org.scoutfs.sim.Scenario;

/** See docs/dev/simulation.md#with-an-archive. */
@ExtendWith(QuietEngine.class)
class ArchiveSimulationTest {
    /** More for a soak: {@code -Dscoutfs.rounds=2000}. */
    private static final int ROUNDS = Integer.getInteger("scoutfs.rounds", 100);

    private static final long FIRST = Long.getLong("scoutfs.seed", 1);

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aSeedFindsNothingAndRepeatsExactly(long seed) {
        assertThat(ArchiveSimulation.run(seed, dir, Scenario.SILENT))
                .isEqualTo(ArchiveSimulation.run(seed, dir, Scenario.SILENT));
    }

    @Test
    @Tag("slow")
    void aRangeOfSeedsFindsNothingAndHasAllEvents() {
        Map<Event, Integer> seedsWith = new EnumMap<>(Event.class);
        List<AssertionError> findings = new ArrayList<>();
        long traces = 0;
        long seconds = 0;
        for (long seed = FIRST; seed < FIRST + ROUNDS; seed++) {
            try {
                ArchiveSimulation.Result result =
                        ArchiveSimulation.run(seed, dir, ROUNDS == 1 ? System.out::println : Scenario.SILENT);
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
                ROUNDS, FIRST, findings.size(), seconds, traces, seedsWith);
        if (!findings.isEmpty()) {
            throw findings.getFirst();
        }
        if (ROUNDS >= 100) {
            Set<Event> expected = EnumSet.allOf(Event.class);
            if (ROUNDS < 1000) {
                // each is in at most five seeds of a hundred
                expected.removeAll(List.of(
                        Event.RELEASE_REFUSED,
                        Event.READ_OF_LOST_FILE,
                        Event.VERSION_1,
                        Event.RESTORE_FROM_SECOND_CATALOG));
            }
            assertThat(seedsWith.keySet()).containsAll(expected);
        }
    }
}
