package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.format.IndexMark;

/** The queue, waiting programs and what shows them, with a real mount and agent. */
@Tag("slow")
class RecallIT {
    private static final int PORT = 23486;
    private static final int USER = 54_321;
    private static final int FILES = 30;

    @Test
    void requestsAndReadersAreShownAndServed(@TempDir Path dir) throws Exception {
        Programs.require("cat");
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            Path mount = volume.mountPoint();
            List<Path> files = new ArrayList<>();
            for (int i = 0; i < FILES; i++) {
                files.add(Files.writeString(mount.resolve("f" + i), "contents " + i));
            }
            Programs.scoutfs("archive", "store", "add", "-p", mount.toString(), "store", dir + "/store", "--packed");
            ArchiveAgent.acceptOneCopy(mount);
            try (ArchiveAgent agent = ArchiveAgent.ofStore(mount, dir)) {
                agent.succeed(120, "run", "--once");
                agent.succeed(120, "release", mount.toString());
                request(mount, files.subList(0, 20));

                showsAndServes(mount, agent, dir.resolve("read"));

                // no agent runs, so these would wait if they were offline
                assertThat(Programs.shell(60, "cd '%s' && cat f0 f19".formatted(mount)))
                        .isEqualTo("contents 0contents 19");
                agent.start("--no-recall", "--stage-only");
                Programs.Result refused = Programs.run(120, List.of("env", "LC_ALL=C", "cat", mount + "/f25"));
                assertThat(refused.output()).contains("No data available");
                request(mount, files.subList(25, 26));
                assertThat(Programs.shell(120, "cat '%s/f25'".formatted(mount))).isEqualTo("contents 25");
                agent.stop();
            }
        }
    }

    private static void showsAndServes(Path mount, ArchiveAgent agent, Path output) throws Exception {
        Process reader = new ProcessBuilder("cat", mount + "/f29")
                .redirectOutput(output.toFile())
                .start();
        try {
            try (Volume volume = new MountedVolume(mount.toString())) {
                Awaitility.await()
                        .atMost(Duration.ofSeconds(60))
                        .until(() -> !volume.waiting(0, 0, 1).isEmpty());
            }
            assertThat(agent.status())
                    .containsPattern("waiting +root, cat \\(" + reader.pid() + "\\), .*, /f29\n")
                    .contains("requests  " + USER + ", 20 files\n");
            assertThat(Programs.scoutfs("top", "--once", mount.toString()))
                    .containsPattern("(?m)^archive .* cat +root$")
                    .containsPattern("(?m)^" + USER + " +20$");

            agent.succeed(120, "run", "--once");

            assertThat(reader.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(output).hasContent("contents 29");
            assertThat(agent.status()).doesNotContain("  waiting  ", "  requests  ");
        } finally {
            reader.destroyForcibly();
        }
    }

    private static void request(Path mount, List<Path> files) throws Exception {
        List<AttributeChange> marks = new ArrayList<>();
        for (Path file : files) {
            long ino = (Long) Files.getAttribute(file, "unix:ino");
            marks.add(AttributeChange.add(ino, new IndexMark(IndexMark.Kind.STAGE, USER, 0)));
        }
        try (Volume volume = new MountedVolume(mount.toString())) {
            VolumeIndexes indexes = Objects.requireNonNull(volume.indexes());
            indexes.change(marks, VolumeIndexes.Failed.THROW);
            indexes.refresh();
        }
    }
}
