package org.scoutfs.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;

/** Short plans of {@code ./scoutfs sim --locks}, of each mode in turn. {@code -Dscoutfs.rounds} gives their number. */
class LockSimulationTest {
    private static final int SEEDS = Integer.getInteger("scoutfs.rounds", 3);
    private static final int MOUNTS = 4;
    private static final int CHANGES = 20;

    static Scenario scenario(long seed) {
        return Variant.withLocks(
                switch (Math.floorMod(seed, 3)) {
                    case 0 -> Plan.of(seed, MOUNTS, CHANGES);
                    case 1 -> Plan.withRestarts(seed, MOUNTS, CHANGES);
                    default -> FailurePlan.of(seed, MOUNTS, 1);
                });
    }

    private static String command(long seed) {
        String mode = switch (Math.floorMod(seed, 3)) {
            case 0 -> "--ops " + CHANGES;
            case 1 -> "--restarts --ops " + CHANGES;
            default -> "--failures --ops 1";
        };
        return "./scoutfs sim --locks %s --mounts %d --seed %d".formatted(mode, MOUNTS, seed);
    }

    @Test
    void noLocksConflictAndNoWaiterStarves() throws Exception {
        long first = Seeds.next("LockSimulationTest");
        Map<String, Integer> events = new TreeMap<>();
        for (int i = 0; i < SEEDS; i++) {
            Outcome outcome = scenario(first + i).carryOut(Scenario.SILENT);
            System.out.println("seed " + (first + i) + ": " + outcome);
            assertThat(outcome.finding()).as(command(first + i)).isNull();
            outcome.events().forEach((name, times) -> events.merge(name, times, Integer::sum));
        }
        System.out.println(SEEDS + " seeds: " + events);
        assertThat(events).containsKeys("grants after a wait", "calm phases");
    }
}
