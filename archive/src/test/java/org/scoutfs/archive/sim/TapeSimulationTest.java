package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.sim.Scenario;

/** See docs/dev/simulation.md#with-tape. */
@ExtendWith(QuietEngine.class)
@Tag("simulation")
class TapeSimulationTest {
    /** More for a soak: {@code -Dscoutfs.rounds=1000}. */
    private static final int ROUNDS = Integer.getInteger("scoutfs.rounds", 20);

    private static final long FIRST = Long.getLong("scoutfs.seed", 1);

    /** Fewer than one seed in twenty has one of these. */
    private static final Set<Event> RARE = Set.of(
            Event.WRONG_CARTRIDGE_INSERTED,
            Event.CARTRIDGE_EXPORTED,
            Event.CARTRIDGE_LOST,
            Event.CARTRIDGE_GIVEN_UP,
            Event.CARTRIDGE_VERIFIED,
            Event.CARTRIDGE_RETIRED,
            Event.COPY_MADE_ANEW);

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(longs = {1})
    void aSeedFindsNothingAndRepeatsExactly(long seed) {
        assertThat(ArchiveSimulation.runWithTape(seed, dir, Scenario.SILENT))
                .isEqualTo(ArchiveSimulation.runWithTape(seed, dir, Scenario.SILENT));
    }

    @Test
    void aRangeOfSeedsFindsNothingAndHasAllEvents() {
        Set<Event> required = ROUNDS >= 20 ? Event.ofTape() : EnumSet.noneOf(Event.class);
        if (ROUNDS < 200) {
            required.removeAll(RARE);
        }
        SeedRange.run(FIRST, ROUNDS, required, (seed, log) -> ArchiveSimulation.runWithTape(seed, dir, log));
    }
}
