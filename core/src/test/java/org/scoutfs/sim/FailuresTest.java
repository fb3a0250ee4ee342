package org.scoutfs.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fixed seeds of {@code ./scoutfs sim --failures}. */
class FailuresTest {
    private static final int SEEDS = 100;

    private static Outcome findsNothing(long seed) throws Exception {
        Outcome outcome = FailurePlan.of(seed).carryOut(Scenario.SILENT);
        assertThat(outcome.finding())
                .as("./scoutfs sim --failures --seed %d", seed)
                .isNull();
        return outcome;
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 8, 14, 174, 175, 311, 1031, 1189})
    @Tag("simulation")
    void healthyHostsGoOnInTime(long seed) throws Exception {
        assertThat(findsNothing(seed).changes()).isPositive();
    }

    @Test
    void aSeedDoesTheSameAgain() throws Exception {
        FailurePlan plan = FailurePlan.of(16, 3, 1);
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        plan.carryOut(first::add);
        plan.carryOut(second::add);
        assertThat(second).isNotEmpty().isEqualTo(first);
    }

    @Test
    @Tag("simulation")
    void hundredSeedsMeetEachFailure() throws Exception {
        Set<String> met = new HashSet<>();
        for (int seed = 1; seed <= SEEDS; seed++) {
            met.addAll(findsNothing(seed).stallNanos().keySet());
        }
        assertThat(Failure.values())
                .filteredOn(failure -> failure.effect != Failure.Effect.MAINTENANCE)
                .allMatch(failure -> met.stream().anyMatch(kind -> kind.startsWith(Episode.words(failure) + ",")));
    }
}
