package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;

/** One agent does the work of the service, and of the commands that find no service. */
@Tag("slow")
class OneAgentIT {
    private static final int PORT = 23487;
    private static final long SECONDS = 120;

    @Test
    void rootsRequestsAreServedWithoutARunningAgent(@TempDir Path dir) throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            Path file = Files.writeString(volume.mountPoint().resolve("f"), "contents");
            try (ArchiveAgent commands = ArchiveAgent.withoutStore(volume.mountPoint(), dir.resolve("log"))) {
                Programs.Result early = commands.run(SECONDS, "release", file.toString());
                assertThat(early.exitCode()).isOne();
                assertThat(early.output()).contains("archive store add");

                addStore(volume.mountPoint(), dir);
                assertThat(commands.succeed(SECONDS, "release", file.toString()))
                        .contains("runs one", "1 file released");
                assertThat(offlineBlocks(file)).isEqualTo("1");
                assertThat(commands.succeed(SECONDS, "stage", file.toString())).contains("runs one", "1 file online");
                assertThat(offlineBlocks(file)).isEqualTo("0");
                assertThat(file).hasContent("contents");
            }
        }
    }

    @Test
    void theServiceWaitsForItsFirstLimitAndItsFirstStore(@TempDir Path dir) throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            String mount = volume.mountPoint().toString();
            Path file = Files.writeString(volume.mountPoint().resolve("f"), "contents");
            try (ArchiveAgent service = ArchiveAgent.withoutStore(volume.mountPoint(), dir.resolve("log"))) {
                service.start();
                awaitLine(service, "archive store add");
                addStore(volume.mountPoint(), dir);
                awaitLine(service, "this agent releases");
                assertThat(service.succeed(SECONDS, "release", file.toString())).doesNotContain("runs one");
                assertThat(service.log()).doesNotContain("quotas:");

                assertThat(InProcess.run("quota", "set", "-p", mount, "--user", "4711", "--files", "5")
                                .exitCode())
                        .isZero();
                awaitLine(service, "quotas: all files are counted");
                service.stop();
            }
        }
    }

    private static void addStore(Path mount, Path dir) throws Exception {
        Programs.scoutfs("archive", "store", "add", "-p", mount.toString(), "store", dir + "/store");
        ArchiveAgent.acceptOneCopy(mount);
    }

    private static void awaitLine(ArchiveAgent agent, String text) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(SECONDS))
                .untilAsserted(() -> assertThat(agent.log()).contains(text));
    }

    private static String offlineBlocks(Path file) throws Exception {
        return Programs.scoutfs("stat", "-s", "offline_blocks", file.toString()).strip();
    }
}
