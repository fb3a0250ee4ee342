package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;

/**
 * The blocks of docs/tape.md that are marked {@code sh} run as they stand there, and print the lines of the
 * {@code text} blocks.
 */
@Tag("slow")
class TapePageIT {
    private static final int PORT = 23985;
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", Pattern.DOTALL);

    @TempDir
    private Path dir;

    @Test
    void theCommandsDoWhatThePageSays() throws Exception {
        Programs.require("umount", "truncate", "seq");
        String command = ArchiveAgent.command(Map.of()).stream()
                .map(word -> "'" + word + "'")
                .collect(Collectors.joining(" "));
        String before = "set -e; exec 2>&1; scoutfs() { " + command + " \"$@\"; }\n";
        int blocks = 0;
        try (TestVolume volume = TestVolume.create(Files.createDirectories(dir.resolve("first")), PORT)) {
            volume.mount("");
            for (Matcher block = BLOCK.matcher(Files.readString(Path.of("../docs/tape.md"))); block.find(); blocks++) {
                if (block.group(1).contains("--from-tape")) {
                    volume.unmount();
                    Programs.shell(
                            10,
                            "cd '%s' && rm -r warm && mkdir second && truncate -s 64G second/meta.img second/data.img"
                                    .formatted(dir));
                }
                String script = here(block.group(1), volume);
                String output = Programs.succeed(300, List.of("bash", "-c", before + script));
                assertThat(output.lines())
                        .as(output)
                        .containsAll(here(Objects.requireNonNullElse(block.group(2), ""), volume)
                                .lines()
                                .toList());
                before += script.lines()
                        .filter(line -> line.startsWith("export "))
                        .map(line -> line + "\n")
                        .collect(Collectors.joining());
            }
        }
        assertThat(blocks).isEqualTo(5);

        try (TestVolume restored = TestVolume.existing(dir.resolve("second"))) {
            restored.mount("");
            try (ArchiveAgent agent = new ArchiveAgent(
                    restored.mountPoint(),
                    "",
                    dir.resolve("agent.log"),
                    Map.of("SCOUTFS_TAPE_FOLDER", dir + "/library"))) {
                agent.start();
                String mount = restored.mountPoint().toString();
                Programs.shell(120, "seq 100000 | cmp - '%s/report'".formatted(mount));

                await().atMost(2, TimeUnit.MINUTES)
                        .untilAsserted(() -> assertThat(status()).doesNotContain("no agent reports"));
                String lost = "a cartridge is lost, and not repacked yet: A00002L9";
                Programs.scoutfs("tape", "set", "-p", mount, "--state", "lost", "A00002L9");
                assertThat(status()).as("as soon as the command has ended").contains(lost);
                agent.stop();
                assertThat(InProcess.run("status", mount).out())
                        .as("without an agent")
                        .contains(lost);
            }
            restored.unmount();
            restored.check();
        }
    }

    private String status() throws IOException, InterruptedException {
        return Programs.observe("status", "--store", dir + "/new");
    }

    private String here(String text, TestVolume volume) {
        return text.replace("/srv/", dir + "/")
                .replace("/mnt/archive", volume.mountPoint().toString())
                .replaceAll("/dev/vg/(\\w+)", dir + "/second/$1.img");
    }
}
