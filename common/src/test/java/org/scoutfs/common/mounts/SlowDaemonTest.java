package org.scoutfs.common.mounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A pipe stands for a file of a daemon: it answers when the test writes to it. */
@Timeout(60)
class SlowDaemonTest {
    @TempDir
    private Path run;

    @Test
    void isAwaitedAtTheFirstPollAndRememberedAtTheNext() throws Exception {
        Path rid = Files.createDirectory(run.resolve("f.000001.r.000002")).resolve("rid");
        assertThat(new ProcessBuilder("mkfifo", rid.toString()).start().waitFor())
                .isZero();
        // With this timeout each answer is late.
        MountReader reader = new MountReader(run, List.of(), 0);
        Process daemon = new ProcessBuilder("sh", "-c", "echo 7 > \"$0\"", rid.toString()).start();

        assertThat(reader.read().getFirst().rid()).isEqualTo("7");
        assertThat(daemon.waitFor()).isZero();
        assertThat(reader.read().getFirst().rid()).isEqualTo("7");

        // This ends the thread of the second poll.
        Files.writeString(rid, "7");
    }
}
