package org.scoutfs.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the launcher script with a Java that only prints its arguments. */
class LauncherClassPathTest {
    @TempDir
    private Path tree;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(tree.resolve(name).getParent());
        return Files.writeString(tree.resolve(name), text);
    }

    @BeforeEach
    void makeTree() throws IOException {
        Files.copy(Path.of("..", "scoutfs"), tree.resolve("scoutfs"));
        write("java/release", "JAVA_VERSION=\"25\"\n");
        Files.setPosixFilePermissions(
                write("java/bin/java", "#!/bin/sh\necho \"$@\"\n"), PosixFilePermissions.fromString("rwx------"));
        for (String jar : List.of("scoutfs-app-1.jar", "lib/a.jar", "lib/s3/s3.jar")) {
            write("app/target/" + jar, "");
        }
    }

    private String launch(String command) throws IOException, InterruptedException {
        List<String> words =
                new ArrayList<>(List.of("bash", tree.resolve("scoutfs").toString()));
        words.addAll(List.of(command.split(" ")));
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("SCOUTFS_"));
        builder.environment().put("SCOUTFS_JAVA_HOME", tree.resolve("java").toString());
        if (Files.exists(tree.resolve("maven"))) {
            builder.environment().put("SCOUTFS_DEV", "1");
            builder.environment().put("PATH", tree.resolve("maven") + ":" + System.getenv("PATH"));
        }
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    /** Maven does not write the jar of app again if only another module has changed. */
    @Test
    void aRebuildCountsAlthoughAnOlderBuildHasTheNewerJar() throws IOException, InterruptedException {
        Files.setLastModifiedTime(write("app/target/quick/scoutfs-app-1.jar", ""), FileTime.fromMillis(1000));
        Files.setLastModifiedTime(tree.resolve("app/target/scoutfs-app-1.jar"), FileTime.fromMillis(2000));
        write("core/src/main/Changed.java", "");
        Files.setPosixFilePermissions(write("maven/mvn", "#!/bin/sh\n"), PosixFilePermissions.fromString("rwx------"));

        assertThat(launch("df")).contains("quick/scoutfs-app-1.jar");
    }

    /** An archive of classes that was made with more jars would be of no use to the other commands. */
    @ParameterizedTest
    @CsvSource({
        "archive run, true",
        "status, true",
        "top, true",
        "metrics, true",
        "tape list, true",
        "support, true",
        "scrub /mnt, true",
        "other s3://b, true",
        "df, false",
        "stat status, false"
    })
    void commandsThatOpenStoresGetTheLibraryAndOnlyReadTheClassArchive(String command, boolean buckets)
            throws IOException, InterruptedException {
        String first = launch(command);
        assertThat(first.contains("lib/s3/s3.jar")).isEqualTo(buckets);
        assertThat(first.contains("AutoCreateSharedArchive")).isEqualTo(!buckets);

        write("app/target/scoutfs.jsa", "");
        String later = launch(command);
        assertThat(later).contains("-XX:SharedArchiveFile=");
        assertThat(later.contains("AutoCreateSharedArchive")).isEqualTo(!buckets);
    }

    /** Only the optimizing compiler uses the processor's instructions for hashes and ciphers. */
    @ParameterizedTest
    @CsvSource({
        "stage a-s -p /mnt, false",
        "release -0 -, false",
        "stage --store=b f, true",
        "release -s b f, true",
        "stage -0s b -, true",
        "stage --all, true",
        "stage -a, true",
        "stage --accept-older f, true",
        "run, true",
        "restore, true",
        "store retire a, true"
    })
    void commandsThatMoveContentsKeepTheOptimizingCompiler(String command, boolean moves)
            throws IOException, InterruptedException {
        String options = launch("archive " + command);
        assertThat(options.contains("TieredStopAtLevel=1")).isEqualTo(!moves);
        assertThat(options.contains("GaloisCounterMode")).isEqualTo(moves);
    }
}
