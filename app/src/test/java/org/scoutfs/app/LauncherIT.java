package org.scoutfs.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The two profiles of the launcher, with the class archives that the build has made. */
class LauncherIT {
    /** Only the optimizing compiler, of level 4, uses the processor's instructions for hashes and ciphers. */
    @ParameterizedTest
    @CsvSource({"stat, short, 1", "archive state, short, 1", "archive stage, long, 4", "check, long, 4"})
    void aCommandGetsTheCompilerAndTheClassArchiveOfItsProfile(String command, String profile, int level)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(System.getProperty("scoutfs.root") + "/scoutfs"));
        words.addAll(List.of((command + " --help").split(" ")));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("SCOUTFS_JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("SCOUTFS_JAVA_OPTS", "-XX:+PrintFlagsFinal -Xlog:class+load");
        Process process = builder.start();
        List<String> lines = process.inputReader(UTF_8).readAllLines();

        assertThat(process.waitFor()).isZero();
        assertThat(lines)
                .anyMatch(line -> line.matches(".* TieredStopAtLevel += " + level + " .*"))
                .anyMatch(line -> line.matches(".* SharedArchiveFile += .*/" + profile + "\\.jsa .*"))
                .anyMatch(line -> line.endsWith(" org.scoutfs.app.Main source: shared objects file"))
                .anyMatch(line -> line.endsWith(" picocli.CommandLine source: shared objects file"));
    }
}
