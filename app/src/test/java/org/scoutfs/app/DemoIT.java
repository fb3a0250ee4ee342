package org.scoutfs.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.testing.Needs;

/** The demo from start to end. */
class DemoIT {
    private static final String[] ARCHIVED_RELEASED_RECALLED = {
        "pour     24.00 MiB went into a data device of 16.00 MiB",
        "compare  all 12 files were read back with every byte",
        "archive  the agent has copied",
        "release  0 blocks on disk, 2048 offline",
        "every byte: 2048 blocks on disk, 0 offline"
    };

    @TempDir
    private Path dir;

    /** A user namespace with another uid takes root's rights away, and leaves the build readable. */
    @Test
    void runsWithoutRoot() throws IOException, InterruptedException {
        Needs.root();
        Process demo = new ProcessBuilder(
                        "unshare",
                        "--map-user=1000",
                        "--map-group=1000",
                        System.getProperty("scoutfs.root") + "/scoutfs",
                        "demo",
                        "volume",
                        "--cleanup")
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .start();
        String out = demo.inputReader(UTF_8).readAllAsString();

        assertThat(demo.waitFor()).as(out).isZero();
        assertThat(out).contains("in this process").containsSubsequence(ARCHIVED_RELEASED_RECALLED);
        assertThat(dir.resolve("volume")).doesNotExist();
    }

    @Test
    void leavesADirectoryWithFilesAlone() throws IOException, InterruptedException {
        Path own = Files.writeString(dir.resolve("own"), "own");

        Scoutfs.Result result = Scoutfs.run(dir, "demo", ".", "--cleanup");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("is not empty");
        assertThat(own).hasContent("own");
    }

    /** SIGTERM and SIGINT run the same hook, and a test's children may have been told to ignore SIGINT. */
    @Test
    @Tag("slow")
    void signalLeavesNothingBehind() throws IOException, InterruptedException {
        Needs.fuse();
        Path out = dir.resolve("out");
        Path err = dir.resolve("err");
        Process demo = Scoutfs.start(dir, out, err, "demo", "volume");
        try {
            await().atMost(60, TimeUnit.SECONDS).until(() -> Scoutfs.read(out).contains("mount  "));
        } finally {
            demo.destroy();
        }

        assertThat(demo.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(Scoutfs.read(err)).contains("interrupted: unmounting and removing");
        assertThat(dir.resolve("volume")).as(Scoutfs.read(err)).doesNotExist();
    }

    @Test
    @Tag("slow")
    void archivesRecallsAndRestoresWithTape() throws IOException, InterruptedException {
        Needs.fuse();
        Needs.root();
        Scoutfs.Result result = Scoutfs.run(300, dir, "demo", "volume", "--tape", "--cleanup");
        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
        assertThat(result.out())
                .containsSubsequence("report: tape: on A0000", "--from-tape", "recall   'report' came from tape");
        assertThat(dir.resolve("volume")).doesNotExist();
    }

    @Test
    void leavesTheMountAndRefusesToRunTwice() throws IOException, InterruptedException {
        Needs.fuse();
        try {
            Scoutfs.Result result = Scoutfs.run(dir, "demo", "volume");

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.out()).contains("through FUSE", "scoutfs umount");
            assertThat(result.out())
                    .containsSubsequence(ARCHIVED_RELEASED_RECALLED)
                    .contains("\n\nThe volume is mounted on", "No agent runs");
            Scoutfs.Result release =
                    Scoutfs.run(dir, "archive", "release", "-p", "volume/mnt", "--store", "disk", "volume/mnt/report");
            assertThat(release.exitCode()).as(release.err()).isZero();

            Scoutfs.Result again = Scoutfs.run(dir, "demo", "volume");
            assertThat(again.exitCode()).isEqualTo(1);
            assertThat(again.err()).contains("is not empty");
            assertThat(dir.resolve("volume/mnt/report"))
                    .as("the mount of the first")
                    .hasSize(8 << 20);
        } finally {
            Scoutfs.run(dir, "umount", "volume/mnt");
        }
    }
}
