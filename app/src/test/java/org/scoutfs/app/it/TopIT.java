package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.common.system.HostName;

/** {@code scoutfs top} looks at a mount that is in use, with a terminal and without. */
@Tag("slow")
class TopIT {
    private static final int PORT = 23670;

    /** The screen goes, and the cursor comes back. */
    private static final String RESTORED = "\033[?25h\033[?1049l";

    @TempDir
    private static Path dir;

    private static TestVolume volume;
    private static Process load;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("truncate", "script", "stty");
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        load = new ProcessBuilder(
                        "bash",
                        "-c",
                        "d='%s/d'; until [ -e '%s' ]; do mkdir \"$d\" && rmdir \"$d\" || break; sleep 0.01; done"
                                .formatted(volume.mountPoint(), enough()))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    @AfterAll
    static void unmount() throws Exception {
        // A killed shell would leave the command that it runs, which keeps the mount busy.
        Files.createFile(enough());
        load.waitFor();
        volume.unmount();
        volume.close();
    }

    /** Ends the load. */
    private static Path enough() {
        return dir.resolve("enough");
    }

    private static String mountPoint() {
        return volume.mountPoint().toString();
    }

    @Test
    void printsOnceWhoDoesWhat() throws Exception {
        String text = Programs.scoutfs("top", "--once", mountPoint());

        assertThat(text)
                .startsWith(mountPoint() + ": ")
                .containsPattern("(?m)^mkdir +[\\d.]+ ")
                .containsPattern("(?m)^rmdir +\\d+ x  root")
                .containsPattern("(?m)^[0-9a-f]{16}  leader +127\\.0\\.0\\.1:\\d+ ")
                .doesNotContain("\033");
    }

    @Test
    void showsWhatOtherMountsOfTheClusterDo() throws Exception {
        Path other = Files.createDirectory(dir.resolve("other"));
        Programs.scoutfs(
                "mount", "-o", "metadev_path=" + volume.meta(), volume.data().toString(), other.toString());
        try {
            // Each of the two sees the other as it would one on another host.
            assertThat(Programs.scoutfs("top", "--once", "--cluster", other.toString()))
                    .contains(HostName.now() + ":" + mountPoint() + ": ")
                    .containsPattern("(?m)^mkdir +[\\d.]+ ")
                    .containsPattern("(?m)^rmdir +\\d+ x  root");
            assertThat(Programs.scoutfs("top", "--once", other.toString())).doesNotContain(mountPoint());
        } finally {
            Programs.scoutfs("umount", other.toString());
        }
    }

    @Test
    void givesProgramsCounts() throws Exception {
        String json = Programs.scoutfs("top", "--once", "--json", mountPoint());

        assertThat(json.lines()).hasSize(1);
        assertThat(json)
                .contains("\"mountpoint\":\"" + mountPoint() + "\"", "\"leads\":true", "\"operation\":\"mkdir\"")
                .containsPattern("\"name\":\"mkdir\",\"uid\":0,\"requests\":[1-9]");
    }

    @Test
    void givesTheTerminalBackAfterTheKeyQ() throws Exception {
        String end = inTerminal(script -> {
            try (OutputStream keys = script.getOutputStream()) {
                keys.write("sq".getBytes(StandardCharsets.US_ASCII));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(end).contains("status 0");
    }

    @Test
    void givesTheTerminalBackAfterSigterm() throws Exception {
        String end = inTerminal(script -> script.descendants()
                .filter(process -> process.info().command().orElse("").endsWith("/java"))
                .forEach(ProcessHandle::destroy));

        assertThat(end).contains("status 143");
    }

    /**
     * Runs top in a terminal of 80 columns until it shows something and {@code end} has ended it. @return what follows
     * its screen
     */
    private static String inTerminal(Consumer<Process> end) throws Exception {
        String top = CommandJvm.command("top", mountPoint()).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        Path command = Files.writeString(
                Files.createTempFile(dir, "top", ".sh"),
                "stty rows 24 cols 80; export TERM=xterm\n" + top + "\necho status $?; stty -a\n");
        Path shown = Files.createTempFile(dir, "top", ".out");
        Process script = new ProcessBuilder(List.of("script", "-qfc", "bash " + command, "/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(shown.toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(shown).contains("requests/s"));
            end.accept(script);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> Files.readString(shown).contains("status "));
            await().atMost(Duration.ofSeconds(60)).until(() -> !script.isAlive());
        } finally {
            script.destroyForcibly();
        }
        String text = Files.readString(shown);
        String after = text.substring(text.lastIndexOf(RESTORED));
        assertThat(after).contains(" icanon", " echo ", "susp = ^Z");
        return after;
    }

    @Test
    void endsWhenNobodyReadsItAnyMore() throws Exception {
        String words = CommandJvm.command("top", mountPoint()).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));

        Programs.shell(60, words + " | head -n 1 | grep requests/s");
    }
}
