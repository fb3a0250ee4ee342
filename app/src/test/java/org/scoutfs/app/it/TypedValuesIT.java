package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.app.InProcess;

/** Settings and places, as administrators type and mistype them. */
@Tag("slow")
class TypedValuesIT {
    private static final int PORT = 24983;

    @TempDir
    private static Path dir;

    private static TestVolume volume;

    @BeforeAll
    static void mount() throws Exception {
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        succeed("store add", "cold", dir + "/cold");
    }

    @AfterAll
    static void removeMount() throws Exception {
        if (volume != null) {
            volume.close();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        settings --keep-past=90     | 90d for days
        settings --keep-past=6m     | 6mo for months
        settings --release-after=6m | 6mo for months
        settings --keep=30          | 30d for days
        prune --min-age=90          | 90d for days
        prune --keep-states=90d     | --keep-states
        settings --keep-past=0      | for 0 seconds instead of 7 years
        settings --keep-past=90d    | for 90 days instead of 7 years
        """)
    void aDoubtfulOrShorterTimeIsRefused(String command, String why) {
        succeed("settings", "--keep-past=7y", "--force");
        InProcess.Result result = run(command);
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains(why);
        assertThat(succeed("settings").out()).containsPattern("keep-past: +2555d");
    }

    @Test
    void thePastGoesOnlyWithAConfirmation() throws IOException {
        succeed("settings", "--unset=keep-past");
        Path file = Files.writeString(volume.mountPoint().resolve("file"), "contents");
        succeed("run", "--once");
        Files.delete(file);
        succeed("run", "--once");

        assertThat(succeed("prune", "--min-age=0").out()).contains("removed 0 objects");
        assertThat(run("settings", "--keep-past=0").err()).containsPattern("cold.* loses . states? from .*");
        InProcess.Result unconfirmed = run("prune", "--min-age=0", "--discard-past");
        assertThat(unconfirmed.exitCode()).isOne();
        assertThat(unconfirmed.out()).containsPattern("would lose . states? from");
        assertThat(succeed("prune", "--min-age=0", "--discard-past", "--force").out())
                .contains("removed 1 objects");
    }

    @Test
    void printedValuesCanBeTypedBack() {
        String defaults = succeed("settings", "--unset", "release-after,high-water,low-water,keep-past")
                .out();
        String chosen = succeed(
                        "settings",
                        "--high-water",
                        "85",
                        "%",
                        "--low-water=70%",
                        "--keep-past=Forever",
                        "--keep=10m",
                        "--release-after=36h")
                .out();
        assertThat(chosen).contains("85 %", "70 %", "forever", "1d12h");
        typeBack("settings", defaults);
        typeBack("settings", chosen);

        String unlimited = succeed("store set cold").out();
        String limited = succeed("store set", "--upload-limit=1.5G", "--download-limit", "50", "MB/s", "cold")
                .out();
        assertThat(limited).contains("1.50 GiB/s", "50.00 MiB/s");
        typeBack("store set cold", unlimited);
        typeBack("store set cold", limited);
        assertThat(run("store set cold", "--upload-limit=50Mb/s").err()).contains("bits");
    }

    private static void typeBack(String command, String printed) {
        String values = printed.replace(" (default)", "");
        String[] options =
                values.lines().map(line -> "--" + line.replaceFirst(": +", "=")).toArray(String[]::new);
        assertThat(succeed(command, options).out().replace(" (default)", "")).isEqualTo(values);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nas:/export", "s3:/bucket", "root@nas:cold", "\\\\nas\\cold"})
    void aServerBecomesNoLocalDirectory(String place) {
        for (InProcess.Result result :
                List.of(run("store add typo", place), run("store add typo", dir + "/typo", "--contents", place))) {
            assertThat(result.exitCode()).isOne();
            assertThat(result.err()).contains("neither a directory nor a bucket");
        }
        assertThat(Path.of(place).getName(0)).doesNotExist();
        assertThat(dir.resolve("typo")).doesNotExist();
    }

    @Test
    void aMistypedPathIsNotCreatedOnTheSystemDisk() {
        assertThat(run("store add typo", "/no-such-mount/cold").err()).contains("there is no directory /no-such-mount");
        assertThat(Path.of("/no-such-mount")).doesNotExist();
    }

    @Test
    void replacedDisksGetTheNameOfTheLostStore() throws IOException {
        assertThat(succeed("store add far", dir + "/far").err()).contains("on one file system", "count once");
        Files.move(dir.resolve("far"), dir.resolve("far.away"));
        assertThat(run("settings", "--keep-past=30d").err()).contains("unknown what the store far");
        assertThat(run("prune").err()).contains("nothing is removed while a store is away");
        assertThat(succeed("settings", "--keep-past=30d", "--force").err()).contains("to the store far");
        succeed("store lose far");
        assertThat(succeed("store add far", dir + "/far").out()).contains("now called far-lost");
        assertThat(InProcess.run("status", "--long", volume.mountPoint().toString())
                        .out())
                .containsPattern("store +far-lost +lost .*\n +store +far +active");
    }

    private static InProcess.Result run(String command, String... more) {
        String[] mount = {"-p", volume.mountPoint().toString()};
        return InProcess.run(Stream.of(("archive " + command).split(" "), mount, more)
                .flatMap(Stream::of)
                .toArray(String[]::new));
    }

    private static InProcess.Result succeed(String command, String... more) {
        InProcess.Result result = run(command, more);
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result;
    }
}
