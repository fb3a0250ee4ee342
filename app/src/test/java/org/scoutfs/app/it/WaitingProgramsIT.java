package org.scoutfs.app.it;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;

/** What real programs make of waiting for released files. */
@Tag("slow")
class WaitingProgramsIT {
    private static final int PORT = 24_417;
    private static final int JOBS = 10_000;

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"transport=auto", "transport=device"})
    @Tag("system")
    void aJobArrayWaitsThroughARestartAndIsServed(String transport) throws Exception {
        Programs.require("python3");
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mountLasting(transport);
            Path mount = volume.mountPoint();
            for (int i = 0; i < JOBS; i++) {
                Files.writeString(mount.resolve(Integer.toString(i)), "line of " + i + "\n");
            }
            try (ArchiveAgent agent = releaseAll(mount)) {
                String script = Programs.resource("job_array.py", dir).toString();
                Process jobs = Programs.start(List.of(Programs.python(), script, mount.toString(), "" + JOBS));
                try {
                    CompletableFuture<String> results = Programs.output(jobs);
                    awaitAllWaiting(mount);
                    Programs.scoutfs("restart", mount.toString());
                    awaitAllWaiting(mount);

                    agent.start("--stage-only");

                    assertThat(results.get(5, MINUTES)).isEqualTo("{'right': " + JOBS + "}\n");
                    agent.stop();
                } finally {
                    jobs.destroyForcibly();
                }
            }
        }
    }

    /** An agent may end a wait with any error. */
    @Test
    void noLibraryTakesTheErrorOfAWaitForSuccess() throws Exception {
        Programs.require("python3", "go", "tar");
        String go = dir.resolve("go-reads").toString();
        Programs.shell(
                300,
                "GOCACHE='%s/go' go build -o '%s' '%s'".formatted(dir, go, Programs.resource("wait_errors.go", dir)));
        String java = "'%s/bin/java' -XX:-UsePerfData -cp '%s' %s"
                .formatted(
                        System.getProperty("java.home"),
                        System.getProperty("java.class.path"),
                        JavaReads.class.getName());
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            Path file = Files.writeString(volume.mountPoint().resolve("f"), "line\n".repeat(3000));
            releaseAll(volume.mountPoint()).close();
            String script = Programs.resource("wait_errors.py", dir).toString();

            assertThat(Programs.succeed(
                            600, List.of(Programs.python(), script, file.toString(), dir.toString(), go, java)))
                    .isEqualTo("23 ways tried\n");
        }
    }

    private ArchiveAgent releaseAll(Path mount) throws Exception {
        Programs.scoutfs("archive", "store", "add", "-p", mount.toString(), "store", dir + "/store", "--packed");
        ArchiveAgent.acceptOneCopy(mount);
        ArchiveAgent agent = ArchiveAgent.ofStore(mount, dir);
        agent.succeed(300, "run", "--once");
        agent.succeed(300, "release", mount.toString());
        return agent;
    }

    private static void awaitAllWaiting(Path mount) throws Exception {
        try (Volume volume = new MountedVolume(mount.toString())) {
            await().atMost(2, MINUTES)
                    .until(() -> volume.waiting(0, 0, JOBS + 1).size() == JOBS);
        }
    }
}
