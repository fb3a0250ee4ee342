package org.scoutfs.fuse.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.sim.Outcome;
import org.scoutfs.sim.Scenario;

/** A few seeds of what {@code ./scoutfs sim --kernel} does for as long as one likes. */
class KernelSimulatorTest {
    @ParameterizedTest(name = "./scoutfs sim --kernel {0} --seed {1}")
    @CsvSource({"5.4, 1", "6.1, 2", "6.18, 3"})
    void programsSeeWhatIsTrue(String kernel, long seed) throws Exception {
        Outcome outcome = KernelPlan.of(kernel, seed).carryOut(Scenario.SILENT);
        assertThat(outcome.finding()).as("--kernel %s --seed %d", kernel, seed).isNull();
        assertThat(outcome.changes()).isGreaterThan(10);
    }

    /** Each system call, request, reply and notification comes at the same time again. */
    @Test
    @Tag("simulation")
    void theSameSeedDoesTheSame() throws Exception {
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();
        Outcome outcome = KernelPlan.of("mixed", 4).carryOut(first::add);
        assertThat(KernelPlan.of("mixed", 4).carryOut(second::add)).isEqualTo(outcome);
        assertThat(first).hasSizeGreaterThan(1000);
        assertThat(second).isEqualTo(first);
        assertThat(KernelPlan.of("mixed", 4).carryOut(Scenario.SILENT)).isEqualTo(outcome);
    }

    @Test
    void someStepsOfAPlanAreAPlan() throws Exception {
        KernelPlan some = KernelPlan.of("mixed", 4).only(number -> number % 50 == 7);
        assertThat(some.numbers()).containsExactly(7, 57, 107);
        assertThat(some.carryOut(Scenario.SILENT).finding()).isNull();
    }

    @Test
    void anUnknownKernelIsRefused() throws Exception {
        assertThat(KernelSimulator.run("--kernel", "4.18")).isEqualTo(2);
        assertThat(KernelSimulator.run("--seed", "1", "--kernel")).isEqualTo(2);
    }
}
