package org.scoutfs.nio;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.mount.Mount;

/** The programs of the manual's page on embedding, as a reader would run them. */
@Tag("slow")
class ManualExampleTest {
    private static final Pattern PROGRAM = Pattern.compile("^```java\n(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final String UNTIL_A_SIGNAL = "at work until Ctrl-C";

    @TempDir
    private Path dir;

    @Test
    void eachProgramSaysHello() throws Exception {
        TestVolume.create(dir);
        List<String> programs = programs().stream()
                .filter(program -> !program.contains(UNTIL_A_SIGNAL))
                .toList();
        assertThat(programs).hasSizeGreaterThan(2);
        for (String program : programs) {
            Process java = start(program);
            assertThat(java.inputReader().readAllAsString()).as(program).isEqualTo("hello\n");
            assertThat(java.waitFor()).as(program).isZero();
        }
    }

    /** Nothing was synced, so a crash would have lost it. */
    @Test
    void theShutdownHookUnmounts() throws Exception {
        TestVolume.create(dir);
        Process java = start(programs().stream()
                .filter(program -> program.contains(UNTIL_A_SIGNAL))
                .findFirst()
                .orElseThrow());
        try (BufferedReader output = java.inputReader()) {
            assertThat(output.readLine()).isEqualTo(UNTIL_A_SIGNAL);
            java.destroy();
            assertThat(java.waitFor()).isEqualTo(128 + 15);
        }
        Map<String, Object> options = Map.of(
                "metadev_path", dir.resolve("meta.img"), "datadev_path", dir.resolve("data.img"), "quorum_slot_nr", 0);
        try (FileSystem volume = FileSystems.newFileSystem(URI.create("scoutfs://after-the-signal/"), options)) {
            assertThat(Files.readString(volume.getPath("/greeting"))).isEqualTo("hello\n");
        }
    }

    private static List<String> programs() throws IOException {
        return PROGRAM.matcher(Files.readString(Path.of("../docs/embedding.md")))
                .results()
                .map(program -> program.group(1))
                .toList();
    }

    private Process start(String program) throws Exception {
        Files.writeString(dir.resolve("Hello.java"), program);
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-ea:org.scoutfs...",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        TestVolume.classes(Mount.class)
                                + File.pathSeparator
                                + TestVolume.classes(ScoutfsFileSystem.class),
                        "Hello.java")
                .directory(dir.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
