package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    private static final int ROUNDS = Integer.getInteger("scoutfs.rounds", 200);

    private static final long FIRST = Long.getLong("scoutfs.seed", 1);

    /** Selects the seeds that have some features: {@code -Dscoutfs.features=TAPE,FREEZES}. */
    private static final Set<Feature> FEATURES = Stream.of(
                    System.getProperty("scoutfs.features", "").split(","))
            .filter(word -> !word.isEmpty())
            .map(Feature::valueOf)
            .collect(Collectors.toSet());

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(longs = {6, 7, 36})
    void aSeedFindsNothingAndRepeatsExactly(long seed) {
        assertThat(ArchiveSimulation.run(seed, dir, Scenario.SILENT))
                .isEqualTo(ArchiveSimulation.run(seed, dir, Scenario.SILENT));
    }

    /**
     * Between them, these seeds have tape, movers and a full disk. In the last, an agent takes tape over from a single
     * run.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 5, 10, 14_000_009})
    @Tag("simulation")
    void aLongSeedRepeatsExactly(long seed) {
        aSeedFindsNothingAndRepeatsExactly(seed);
    }

    @Test
    @Tag("simulation")
    void aRangeOfSeedsFindsNothingAndHasAllEvents() {
        Set<Event> required = !FEATURES.isEmpty() || ROUNDS < 100
                ? Set.of()
                : ROUNDS < 2000 ? Event.frequent() : EnumSet.allOf(Event.class);
        SeedRange.run(FIRST, ROUNDS, FEATURES, required, dir);
    }

    @Test
    @Tag("simulation")
    void aRangeOfSeedsWithEncryptedStoresFindsNothing() {
        SeedRange.run(SimulatedStore.FIRST_ENCRYPTED_SEED + FIRST, Math.ceilDiv(ROUNDS, 4), FEATURES, Set.of(), dir);
    }
}
