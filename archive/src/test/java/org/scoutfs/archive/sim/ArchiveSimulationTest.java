package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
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
    @Tag("simulation")
    void aRangeOfSeedsFindsNothingAndHasAllEvents() {
        SeedRange.run(
                FIRST,
                ROUNDS,
                ROUNDS >= 100 ? Event.withoutTape() : Set.of(),
                (seed, log) -> ArchiveSimulation.run(seed, dir, log));
    }
}
