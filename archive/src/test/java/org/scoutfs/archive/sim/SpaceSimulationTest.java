package org.scoutfs.archive.sim;

import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** See docs/dev/simulation.md#with-a-full-data-device. */
@ExtendWith(QuietEngine.class)
@Tag("simulation")
class SpaceSimulationTest {
    /** More for a soak: {@code -Dscoutfs.rounds=1000}. */
    private static final int ROUNDS = Integer.getInteger("scoutfs.rounds", 25);

    private static final long FIRST = Long.getLong("scoutfs.seed", 1);

    @TempDir
    private Path dir;

    @Test
    void aRangeOfSeedsFindsNothingAndHasAllEvents() {
        SeedRange.run(
                FIRST,
                ROUNDS,
                ROUNDS >= 25 ? Event.ofSpace() : Set.of(),
                (seed, log) -> SpaceSimulation.run(seed, dir, log));
    }
}
