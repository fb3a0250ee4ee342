package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs change released files in every way there is ({@code changed_offline.py}), on real mounts with an agent. Each
 * file reads back whole with its change, and again after it was archived and released anew.
 */
@Tag("slow")
class ChangedWhileOfflineIT {
    private static final int PORT = 23730;
    private static final long SECONDS = 300;

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("umount", "truncate", "python3");
    }

    @Test
    void andAreReadOnAnotherMount() throws Exception {
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, 2, "")) {
            changeAndRead(cluster.mountPoint(0), cluster.mountPoint(1));
        }
    }

    @Test
    void onAnExclusiveMount() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT + 1)) {
            volume.mount("exclusive");
            changeAndRead(volume.mountPoint(), volume.mountPoint());
            volume.unmount();
            volume.check();
        }
    }

    private void changeAndRead(Path changing, Path reading) throws Exception {
        Path script = Programs.resource("changed_offline.py", dir);
        Files.createDirectory(dir.resolve("copies"));
        python(script, "create", changing);
        try (ArchiveAgent agent = new ArchiveAgent(changing, dir);
                ArchiveAgent other = agent.onMount(reading)) {
            archiveAndRelease(agent, changing);
            agent.start("--stage-only");
            python(script, "change", changing);
            // The next agent knows nothing of these changes.
            agent.kill();
            python(script, "change-without-agent", changing);
            other.start("--stage-only");
            python(script, "compare", reading);
            archiveAndRelease(agent, changing);
            python(script, "compare", reading);
            other.stop();
            assertThat(agent.log() + other.log()).doesNotContain("cannot stage");
        }
    }

    private static void archiveAndRelease(ArchiveAgent agent, Path mountPoint) throws Exception {
        agent.succeed(SECONDS, "run", "--once");
        // fails for a file whose present version is not archived
        agent.succeed(SECONDS, "release", mountPoint.resolve("files").toString());
    }

    private void python(Path script, String phase, Path mountPoint) throws Exception {
        Programs.succeed(
                SECONDS,
                List.of(
                        Programs.python(),
                        script.toString(),
                        phase,
                        mountPoint.resolve("files").toString(),
                        dir.resolve("copies").toString()));
    }
}
