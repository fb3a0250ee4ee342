package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.s3.S3Server;

/** The life of a store in a bucket with the real commands, up to the drill of {@code docs/backup.md}. */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class BucketDrillIT {
    private static final int PORT = 23965;
    private static final long SECONDS = 120;
    private static final String STORE = "s3://tape/volumes/one";

    @TempDir
    private Path dir;

    private Map<String, String> environment = Map.of();

    @BeforeAll
    static void programs() {
        Programs.require("umount", "truncate", "getfattr", "setfacl", "find", "sha256sum");
    }

    @ParameterizedTest(name = "versioned: {0}")
    @ValueSource(booleans = {false, true})
    void onMinio(boolean versioned) throws Exception {
        try (S3Server server = S3Server.startMinio(Files.createDirectories(dir.resolve("s3")))) {
            server.createBucket("tape", versioned);
            drill(server);
        }
    }

    @Test
    void onS3Proxy() throws Exception {
        try (S3Server server = S3Server.start(Files.createDirectories(dir.resolve("s3")))) {
            Path _ = server.makeBucket("tape");
            drill(server);
        }
    }

    private void drill(S3Server server) throws Exception {
        environment = server.environment();
        try (TestVolume volume = TestVolume.create(Files.createDirectories(dir.resolve("first")), PORT)) {
            volume.mount("");
            Path mount = volume.mountPoint();
            try (ArchiveAgent agent = agent(mount)) {
                List<String> add = ArchiveAgent.command(environment);
                add.addAll(List.of("archive", "store", "add", "-p", mount.toString(), "far", STORE));
                Programs.succeed(SECONDS, add);
                ArchiveAgent.acceptOneCopy(mount);
                tree("make", mount);
                // both take several parts
                Programs.shell(SECONDS, "cd '%s' && seq 5000000 > large && seq 4000000 > gone".formatted(mount));
                agent.succeed(SECONDS, "run", "--once");
                Files.delete(mount.resolve("gone"));
                agent.succeed(SECONDS, "run", "--once");
                String expected = tree("show", mount);

                release(agent, mount);
                assertThat(readThroughAgent(mount)).isEqualTo(expected);
                agent.succeed(SECONDS, "verify", "--all");
                release(agent, mount);
                agent.succeed(SECONDS, "run", "--once");
                agent.succeed(SECONDS, "prune", "--min-age", "0s", "--discard-past", "--force");
                agent.succeed(SECONDS, "verify", "--all");
                restoreBeside(expected);
            }
            volume.unmount();
            volume.check();
        }
    }

    private static void release(ArchiveAgent agent, Path mount) throws Exception {
        Path large = mount.resolve("large");
        agent.succeed(SECONDS, "release", large.toString(), mount.resolve("a").toString());
        assertThat(Programs.scoutfs("stat", "-s", "online_blocks", large.toString())
                        .strip())
                .isEqualTo("0");
    }

    private void restoreBeside(String expected) throws Exception {
        Path drill = Files.createDirectories(dir.resolve("drill"));
        String meta = drill.resolve("meta.img").toString();
        String data = drill.resolve("data.img").toString();
        Programs.succeed(SECONDS, List.of("truncate", "-s", "64G", meta, data));
        List<String> restore = ArchiveAgent.command(environment);
        restore.addAll(List.of(
                "archive", "restore", "--drill", "--store", STORE, "-Q", "0,127.0.0.1," + (PORT + 1), meta, data));
        Programs.succeed(SECONDS, restore);
        try (TestVolume volume = TestVolume.existing(drill)) {
            volume.mount("");
            try (ArchiveAgent agent = agent(volume.mountPoint())) {
                agent.succeed(SECONDS, "verify", "--all");
            }
            assertThat(readThroughAgent(volume.mountPoint())).isEqualTo(expected);
            volume.unmount();
            volume.check();
        }
    }

    private String readThroughAgent(Path mount) throws Exception {
        try (ArchiveAgent agent = agent(mount)) {
            agent.start();
            String shown = tree("show", mount);
            agent.stop();
            return shown;
        }
    }

    private ArchiveAgent agent(Path mount) {
        return new ArchiveAgent(mount, STORE, dir.resolve("agent.log"), environment);
    }

    private String tree(String what, Path place) throws IOException, InterruptedException {
        Path script = Programs.resource("tree.sh", dir);
        return Programs.succeed(SECONDS, List.of("bash", script.toString(), what, place.toString()));
    }
}
