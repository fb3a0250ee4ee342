package org.scoutfs.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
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
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.testing.Needs;

/**
 * Runs Jazzer on each group of targets, in a child JVM: its agent rewrites classes, and it ends the process when it is
 * done.
 *
 * <p>{@code -Dscoutfs.fuzz_seconds} gives each group a time in place of its number of runs, {@code -Dscoutfs.fuzz}
 * names a single target.
 */
@Tag("slow")
class FuzzTest {
    private static final long SEED = Long.getLong("scoutfs.seed", 1);
    private static final long SECONDS = Long.getLong("scoutfs.fuzz_seconds", 0);

    /** The packages whose branches guide the fuzzer. */
    private static final String GUIDES = Stream.of(
                    "format", "host.secure", "net", "quorum", "server", "client", "lock", "filelock")
            .map(name -> "org.scoutfs." + name + ".**")
            .collect(Collectors.joining(":"));

    static Stream<List<FuzzTargets>> groups() {
        String only = System.getProperty("scoutfs.fuzz");
        if (only != null) {
            return Stream.of(List.of(FuzzTargets.valueOf(only)));
        }
        return Stream.of(FuzzTargets.Group.values())
                .map(group -> Stream.of(FuzzTargets.values())
                        .filter(target -> target.group == group)
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("groups")
    void findsNothing(List<FuzzTargets> targets, @TempDir Path dir) throws Exception {
        Needs.machine(Set.of("amd64", "aarch64").contains(System.getProperty("os.arch")), "x86-64 or arm64 for Jazzer");
        System.out.println("fuzzing " + targets + " with seed " + SEED);
        Path corpus = Files.createDirectory(dir.resolve("corpus"));
        writeCorpus(targets, corpus);
        Path log = dir.resolve("log");
        Path finding = dir.resolve("finding");
        Process jazzer = new ProcessBuilder(command(targets, dir, corpus, finding))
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
        // An input that was only slow, as on a busy machine, is written there too.
        if (jazzer.exitValue() != 0 && Files.exists(finding)) {
            byte[] input = Files.readAllBytes(finding);
            throw new AssertionError("a line for findings.txt:\n%s %s\n%s"
                    .formatted(
                            FuzzTargets.chosen(targets, input),
                            HexFormat.of().formatHex(input, 1, input.length),
                            output));
        }
        assertThat(jazzer.exitValue()).as(output).isZero();
        assertThat(output).as("coverage guides the fuzzer").containsPattern("DONE +cov: \\d{2,}");
    }

    /** A short run of the fuzzer seldom hits the one value of one byte that a wrong bound lets through. */
    @ParameterizedTest
    @EnumSource(names = {"PAYLOADS", "DATAGRAMS"})
    void noSingleByteOfASeedBreaksADecoder(FuzzTargets target) {
        for (byte[] seed : target.target.seeds()) {
            // Longer seeds are structures of the format, whose readers check nothing.
            for (int i = 0; i < Math.min(seed.length, 161) * 256; i++) {
                byte[] input = seed.clone();
                input[i / 256] = (byte) i;
                try {
                    target.target.run(input);
                } catch (Exception | AssertionError e) {
                    throw new AssertionError(
                            "a line for findings.txt:\n" + target + " "
                                    + HexFormat.of().formatHex(input),
                            e);
                }
            }
        }
    }

    private static void writeCorpus(List<FuzzTargets> targets, Path corpus) throws IOException {
        for (FuzzTargets target : targets) {
            List<byte[]> inputs = new ArrayList<>(target.target.seeds());
            inputs.addAll(target.findings());
            for (int i = 0; i < inputs.size(); i++) {
                ByteBuffer input = ByteBuffer.allocate(1 + inputs.get(i).length)
                        .put((byte) targets.indexOf(target))
                        .put(inputs.get(i));
                Files.write(corpus.resolve(target + "-" + i), input.array());
            }
        }
    }

    private static List<String> command(List<FuzzTargets> targets, Path dir, Path corpus, Path finding) {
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
                "--target_args=" + targets.stream().map(Enum::name).collect(Collectors.joining(" ")),
                "--instrumentation_includes=" + GUIDES,
                "--custom_hook_includes=" + GUIDES,
                "--mutator_framework=false",
                "--reproducer_path=" + dir,
                "-exact_artifact_path=" + finding,
                "-seed=" + SEED,
                SECONDS > 0 ? "-max_total_time=" + SECONDS : "-runs=" + targets.getFirst().group.runs,
                "-max_len=4096",
                "-timeout=120",
                // The peak that it reads includes that of this JVM, which has started it. The heap is the limit.
                "-rss_limit_mb=0",
                // It would read the corpus again every second, and a seed would not repeat a run.
                "-reload=0",
                corpus.toString());
    }
}
