package org.scoutfs.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.testing.Needs;

/**
 * Runs Jazzer on each target, in a child JVM: its agent rewrites classes, and it ends the process when it is done.
 *
 * <p>{@code -Dscoutfs.fuzz_seconds} gives each target a time in place of its number of runs, {@code -Dscoutfs.fuzz}
 * names a single target.
 */
@Tag("slow")
class FuzzTest {
    private static final long SEED = Long.getLong("scoutfs.seed", 1);
    private static final long SECONDS = Long.getLong("scoutfs.fuzz_seconds", 0);

    /** The packages whose branches guide the fuzzer. */
    private static final String GUIDES = Stream.of("format", "net", "quorum", "server", "client", "lock", "filelock")
            .map(name -> "org.scoutfs." + name + ".**")
            .collect(Collectors.joining(":"));

    static Stream<FuzzTargets> targets() {
        String only = System.getProperty("scoutfs.fuzz");
        return only == null ? Stream.of(FuzzTargets.values()) : Stream.of(FuzzTargets.valueOf(only));
    }

    @ParameterizedTest
    @MethodSource("targets")
    void findsNothing(FuzzTargets target, @TempDir Path dir) throws Exception {
        Needs.machine(Set.of("amd64", "aarch64").contains(System.getProperty("os.arch")), "x86-64 or arm64 for Jazzer");
        System.out.println("fuzzing " + target + " with seed " + SEED);
        Path corpus = Files.createDirectory(dir.resolve("corpus"));
        List<byte[]> inputs = new ArrayList<>(target.target.seeds());
        inputs.addAll(target.findings());
        for (int i = 0; i < inputs.size(); i++) {
            Files.write(corpus.resolve("seed-" + i), inputs.get(i));
        }
        Path log = dir.resolve("log");
        Path finding = dir.resolve("finding");
        Process jazzer = new ProcessBuilder(command(target, dir, corpus, finding))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(jazzer.waitFor(SECONDS + 600, TimeUnit.SECONDS))
                    .as("Jazzer has ended")
                    .isTrue();
        } finally {
            jazzer.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> !line.matches("INFO: .*|WARNING: .*|#\\d+\\s+(NEW|REDUCE|pulse) .*|\".*\" # Uses: .*"))
                .toList();
        String output = String.join("\n", lines);
        System.out.println(output);
        if (Files.exists(finding)) {
            throw new AssertionError("a line for findings.txt:\n%s %s\n%s"
                    .formatted(target, HexFormat.of().formatHex(Files.readAllBytes(finding)), output));
        }
        assertThat(jazzer.exitValue()).as(output).isZero();
        assertThat(output).as("coverage guides the fuzzer").containsPattern("DONE +cov: \\d{2,}");
    }

    private static List<String> command(FuzzTargets target, Path dir, Path corpus, Path finding) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                // A large allocation is a finding.
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (SECONDS > 60 ? 4 : 1),
                "-XX:+EnableDynamicAgentLoading",
                "-Djdk.attach.allowAttachSelf",
                "-Djava.io.tmpdir=" + dir,
                "--enable-native-access=ALL-UNNAMED",
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + FuzzTargets.class.getName(),
                "--target_args=" + target,
                "--instrumentation_includes=" + GUIDES,
                "--custom_hook_includes=" + GUIDES,
                "--mutator_framework=false",
                "--reproducer_path=" + dir,
                "-exact_artifact_path=" + finding,
                "-seed=" + SEED,
                SECONDS > 0 ? "-max_total_time=" + SECONDS : "-runs=" + target.runs,
                "-max_len=4096",
                "-timeout=120",
                // It would read the corpus again every second, and a seed would not repeat a run.
                "-reload=0",
                corpus.toString());
    }
}
