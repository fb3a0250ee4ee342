package org.scoutfs.tape.cartridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.host.Simulation;
import org.scoutfs.tape.sim.SimulatedDrive.Fault;

/** Whatever fails and whenever: nothing confirmed is lost, and writing goes on. */
class TapeFaultsTest {
    private final Map<String, Integer> seen = new TreeMap<>();

    @FunctionalInterface
    private interface Run {
        boolean on(FailingSite site) throws Exception;
    }

    private boolean simulate(long seed, int files, String what, Run run) {
        try (Simulation simulation = new Simulation(seed)) {
            boolean result = simulation.call(
                    TimeUnit.DAYS.toNanos(100), () -> run.on(new FailingSite(simulation.host(1), seed, files, seen)));
            assertThat(simulation.failures()).isEmpty();
            assertThat(simulation.liveThreads()).isEmpty();
            return result;
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed " + seed + ", " + what + ": " + e, e);
        }
    }

    /** {@code -Dscoutfs.seeds=1000} for more. */
    @Test
    void randomFaults() {
        long first = Seeds.next("randomFaults");
        for (int i = 0; i < Integer.getInteger("scoutfs.seeds", 8); i++) {
            simulate(first + i, 30, "random faults", site -> {
                site.runWithRandomFaults();
                return true;
            });
            if (i % 100 == 99) {
                System.out.println((i + 1) + " seeds");
            }
        }
        System.out.println(seen);
    }

    @Test
    @Tag("slow")
    void eachFaultAtEachCommand() {
        long seed = Seeds.next("eachFaultAtEachCommand");
        for (Fault fault : Fault.values()) {
            int commands = 0;
            while (strikes(seed, fault, commands)) {
                commands++;
            }
            assertThat(commands).isGreaterThan(30);
            System.out.println(fault + " at each of " + commands + " commands");
        }
    }

    private boolean strikes(long seed, Fault fault, int command) {
        return simulate(seed, 5, fault + " at command " + command, site -> site.runWith(fault, command));
    }
}
