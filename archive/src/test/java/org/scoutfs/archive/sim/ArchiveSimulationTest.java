package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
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
        Set<Event> occurred = SeedRange.run(FIRST, ROUNDS, (seed, log) -> ArchiveSimulation.run(seed, dir, log));
        if (ROUNDS >= 100) {
            Set<Event> expected = Event.withoutTape();
            if (ROUNDS < 1000) {
                // each is in at most five seeds of a hundred
                expected.removeAll(List.of(
                        Event.RELEASE_REFUSED,
                        Event.READ_OF_LOST_FILE,
                        Event.VERSION_1,
                        Event.RESTORE_FROM_SECOND_CATALOG));
            }
            assertThat(occurred).containsAll(expected);
        }
    }
}
