package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.testing.Needs;

/** The demonstration from start to end with a small tree. */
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

    @BeforeEach
    void makeSource() throws IOException {
        Path source = Files.createDirectories(dir.resolve("source/a/b"));
        Files.writeString(source.resolve("text"), "text");
        Files.write(source.resolve("large"), new byte[3_000_001]);
        Files.createSymbolicLink(source.resolve("link"), Path.of("../nowhere"));
        Files.setAttribute(source.resolve("text"), "unix:mode", 04751);
        Files.setLastModifiedTime(
                source.resolve("text"), FileTime.from(Instant.ofEpochSecond(1_000_000_000, 123_456_789)));
    }

    @Test
    void runsWithoutFuse() throws IOException, InterruptedException {
        Scoutfs.Result result = Scoutfs.run(dir, "demo", "volume", "--source", "source", "--embedded", "--cleanup");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("5 entries, 2.86 MiB", "--embedded was given", "is as copied", "MetaData");
        assertThat(result.out()).containsSubsequence(ARCHIVED_RELEASED_RECALLED);
        assertThat(dir.resolve("volume")).doesNotExist();
    }

    @Test
    @Tag("slow")
    void leavesFilesAloneThatHaveItsNames() throws IOException, InterruptedException {
        Files.createDirectory(dir.resolve("source/report"));
        Path own = Files.createDirectories(dir.resolve("volume/store")).resolve("own");
        Files.writeString(own, "own");

        Scoutfs.Result result = Scoutfs.run(dir, "demo", "volume", "--source", "source", "--embedded", "--cleanup");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).contains("'report-2'", "volume/store-2", "is as copied");
        try (Stream<Path> left = Files.walk(dir.resolve("volume"))) {
            assertThat(left).containsExactly(dir.resolve("volume"), own.getParent(), own);
        }
    }

    /** SIGTERM and SIGINT run the same hook, and a test's children may have been told to ignore SIGINT. */
    @Test
    @Tag("slow")
    void signalLeavesNothingBehind() throws IOException, InterruptedException {
        Needs.fuse();
        Path out = dir.resolve("out");
        Path err = dir.resolve("err");
        // the default source is large: the demonstration is far from its end
        Process demo = Scoutfs.start(dir, out, err, "demo", "volume");
        try {
            await().atMost(60, TimeUnit.SECONDS).until(() -> Scoutfs.read(out).contains("archive  "));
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
                .containsSubsequence(
                        "survey: on A0000", "recall   1 file came from tape", "restore  3 files came from tape");
        assertThat(dir.resolve("volume")).doesNotExist();
    }

    @Test
    void leavesTheMountAndRefusesToRunTwice() throws IOException, InterruptedException {
        Needs.fuse();
        try {
            Scoutfs.Result result = Scoutfs.run(dir, "demo", "volume", "--source", "source");

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.out()).contains("through FUSE", "is as copied", "scoutfs umount");
            assertThat(dir.resolve("volume/mnt/a/b/text")).hasContent("text");

            assertThat(result.out())
                    .containsSubsequence(ARCHIVED_RELEASED_RECALLED)
                    .contains("No agent runs");
            Scoutfs.Result release = Scoutfs.run(
                    dir, "archive", "release", "-p", "volume/mnt", "--store", "volume/store", "volume/mnt/report");
            assertThat(release.exitCode()).as(release.err()).isZero();

            Scoutfs.Result again = Scoutfs.run(dir, "demo", "volume", "--source", "source");
            assertThat(again.exitCode()).isEqualTo(1);
            assertThat(again.err()).contains("has a volume already");
            assertThat(dir.resolve("volume/mnt/a/b/text"))
                    .as("the mount of the first")
                    .hasContent("text");
        } finally {
            Scoutfs.run(dir, "umount", "volume/mnt");
        }
    }
}
