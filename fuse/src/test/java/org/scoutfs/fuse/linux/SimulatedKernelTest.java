package org.scoutfs.fuse.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.MemoryVfs;
import org.scoutfs.fuse.Transport;
import org.scoutfs.host.Host;
import org.scoutfs.host.Simulation;

/** Several threads with preemptions in front of the real module: what holds of the model whatever they do. */
@Tag("slow")
class SimulatedKernelTest {
    private static final int SEEDS = Integer.getInteger("kernel.seeds", 2);
    private static final int THREADS = 4;
    private static final int CALLS = 300;
    private static final int USER = 1000;

    /** In the trace. "." and ".." are listed without a node. */
    private static final Pattern GIVEN = Pattern.compile("(i[\\d.]+) for \\d+ ms, mode");

    private static final Pattern FORGOTTEN = Pattern.compile("(i[\\d.]+) count (\\d+)");

    @ParameterizedTest
    @EnumSource
    void endsAllCallsAndGivesAllLookupsBack(LinuxVersion version) throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            System.out.println(version + ", seed " + seed);
            assertThat(lookupsLeft(run(version, seed)))
                    .as("lookups with seed %d", seed)
                    .isEmpty();
        }
    }

    @Test
    void doesTheSameAgainWithTheSameSeed() throws Exception {
        List<String> trace = run(LinuxVersion.V6_18, 7);
        assertThat(run(LinuxVersion.V6_18, 7)).isEqualTo(trace);
        assertThat(run(LinuxVersion.V6_18, 8)).isNotEqualTo(trace);
    }

    /** Returns the trace. At the end all threads have exited, and the kernel has dropped its caches. */
    private static List<String> run(LinuxVersion version, long seed) throws Exception {
        List<String> trace = new ArrayList<>();
        try (Simulation simulation = new Simulation(seed)) {
            Host host = simulation.host(1);
            SimulatedKernel kernel = new SimulatedKernel(version, host, seed, true);
            kernel.trace(line -> trace.add(host.clock().nanoTime() + " " + line));
            FuseOptions options =
                    FuseOptions.of("model").withTransport(Transport.DEVICE).withNames(20);
            simulation.run(() -> {
                try (var _ = FuseMount.serve(
                        kernel, new MemoryVfs(false), Path.of("/model"), options, _ -> {}, host, new Counters())) {
                    runPrograms(kernel, host, seed);
                    // Replies to RELEASEs are awaited before, and FORGETs are read after.
                    host.clock().sleep(TimeUnit.SECONDS.toNanos(5));
                    kernel.dropCaches();
                    host.clock().sleep(TimeUnit.SECONDS.toNanos(5));
                    assertThat(kernel.waits()).isEmpty();
                }
            });
            simulation.advance(TimeUnit.MINUTES.toNanos(2));
            assertThat(kernel.violations()).isEmpty();
        }
        return trace;
    }

    private static void runPrograms(SimulatedKernel kernel, Host host, long seed) throws InterruptedException {
        new RandomProgram(kernel.newThread("set up", 0, 0), seed).setUp().forEach(RandomProgram.Step::run);
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            SystemCalls calls = kernel.newThread("program " + i, i % 2 * USER, i % 2 * USER);
            RandomProgram program = new RandomProgram(calls, seed * THREADS + i);
            threads.add(host.threads().virtual("program " + i, () -> {
                for (int call = 0; call < CALLS; call++) {
                    program.next().run();
                }
                calls.exit();
            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** The lookups that replies have given and FORGETs have not given back, by node. */
    private static Map<String, Long> lookupsLeft(List<String> trace) {
        Map<String, Long> lookups = new TreeMap<>();
        for (String line : trace) {
            GIVEN.matcher(line).results().forEach(given -> lookups.merge(given.group(1), 1L, Long::sum));
            FORGOTTEN
                    .matcher(line)
                    .results()
                    .forEach(forgotten ->
                            lookups.merge(forgotten.group(1), -Long.parseLong(forgotten.group(2)), Long::sum));
        }
        assertThat(lookups).isNotEmpty();
        lookups.values().removeIf(count -> count == 0);
        return lookups;
    }
}
