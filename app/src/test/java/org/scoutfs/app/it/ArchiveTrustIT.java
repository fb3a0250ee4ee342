package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.agent.FormerOwners;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.bulk.FileFacts;

/** The archive beside the straight path, with real mounts and commands. */
@Tag("slow")
class ArchiveTrustIT {
    private static final int PORT = 23470;

    @TempDir
    private Path dir;

    private TestVolume volume;
    private ArchiveAgent agent;
    private Path mount;

    @BeforeEach
    void mount() throws Exception {
        Programs.require("cp");
        volume = TestVolume.create(dir, PORT);
        volume.mount("");
        mount = volume.mountPoint();
        agent = new ArchiveAgent(mount, dir);
    }

    @AfterEach
    void unmount() throws IOException {
        try (TestVolume _ = volume;
                ArchiveAgent _ = agent) {
            // closed
        }
    }

    private String shell(String script) throws Exception {
        return Programs.shell(120, "cd '" + mount + "' && " + script);
    }

    private Programs.Result restore(String path) throws Exception {
        Path into = Files.createTempDirectory(dir, "back");
        List<String> words = ArchiveAgent.command(Map.of());
        words.addAll(List.of(
                "archive",
                "undelete",
                "--at=now",
                "--store",
                agent.store().toString(),
                path,
                "--into",
                into.toString()));
        Programs.Result result = Programs.run(120, words);
        return result.exitCode() == 0
                ? new Programs.Result(0, Files.readString(into.resolve(path.substring(1))))
                : result;
    }

    @Test
    void aVolumeThatWentBackToSnapshotsGetsANewHistory() throws Exception {
        shell("echo old > old");
        agent.succeed(120, "run", "--once");
        volume.unmount();
        Programs.shell(
                120,
                "cd '%s' && cp --sparse=always meta.img meta.old && cp --sparse=always data.img data.old"
                        .formatted(dir));
        volume.mount("");
        shell("echo abandoned > abandoned");
        agent.succeed(120, "run", "--once");
        volume.unmount();
        Programs.shell(10, "cd '%s' && mv meta.old meta.img && mv data.old data.img".formatted(dir));
        volume.mount("");
        // until its seq has passed the store's position
        shell("for i in $(seq 60); do echo new $i > new$i; sync new$i; done");
        assertThat(agent.status()).contains("history: the volume went back").doesNotContainPattern("active +nothing");

        assertThat(agent.succeed(120, "run", "--once")).contains("a new history begins");

        assertThat(agent.succeed(120, "verify", "--all"))
                .contains("verified 61 objects", "present version 0", "need: sound 1,");
        assertThat(restore("/new1")).isEqualTo(new Programs.Result(0, "new 1\n"));
        assertThat(Programs.scoutfs("archive", "ls", mount.toString()))
                .contains("new1")
                .doesNotContain("abandoned");
        assertThat(Programs.scoutfs("archive", "log", "--store", agent.store().toString(), "/abandoned"))
                .contains("  archived");
    }

    @Test
    void aDamagedCatalogIsFoundAndWrittenAnew() throws Exception {
        shell("for i in $(seq 300); do echo $i > f$i; done");
        agent.succeed(120, "run", "--once");
        try (Stream<Path> segments = Files.list(agent.store().resolve("catalog/segments"))) {
            Path segment = segments.findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(segment);
            bytes[200] ^= 1;
            Files.write(segment, bytes);
        }

        Programs.Result found = agent.run(120, "verify", "--all", "--repair");
        assertThat(found.exitCode()).isOne();
        assertThat(found.output()).contains("the catalog is damaged");
        assertThat(agent.status()).contains("the latest state of the catalog is damaged");

        agent.succeed(120, "run", "--once");
        assertThat(restore("/f7")).isEqualTo(new Programs.Result(0, "7\n"));
        assertThat(agent.status())
                .as("the damaged state is an earlier one now")
                .contains("--discard-lost-states")
                .doesNotContain("the latest state");
        agent.succeed(120, "prune", "--discard-lost-states");
        assertThat(agent.status()).contains("All is well").doesNotContainPattern("(?<!, 0 )damaged");
    }

    @Test
    void aVolumeWhoseStoreWasTakenIsNotCalledArchived() throws Exception {
        shell("echo one > one");
        agent.succeed(120, "run", "--once");
        try (ArchiveStore store = ArchiveStore.open(agent.store(), 1)) {
            store.giveTo(~store.fsid());
        }

        Programs.Result once = agent.run(120, "run", "--once");
        assertThat(once.exitCode()).isOne();
        assertThat(once.output()).contains("is not archived into", "archive store accept");
        List<String> status = ArchiveAgent.command(Map.of());
        status.addAll(List.of("status", "--store", agent.store().toString()));
        assertThat(Programs.run(120, status).output())
                .contains("the volume at " + mount + " is not archived")
                .doesNotContain("All is well");
        try (ArchiveStore store = ArchiveStore.open(agent.store(), 1)) {
            assertThat(FormerOwners.of(store, Map.of(1L, dir + "/unmounted", 2L, mount.toString())))
                    .as("beside a mount that has just ended")
                    .containsOnlyKeys(2L);
        }

        Programs.scoutfs(
                "archive",
                "store",
                "accept",
                "-p",
                mount.toString(),
                agent.store().toString());
        agent.succeed(120, "run", "--once");
    }

    @Test
    void anAgentStartsWithOneOfTwoStoresAndReleasesOnlyWithBoth() throws Exception {
        Path second = dir.resolve("second");
        Programs.scoutfs("archive", "store", "add", "-p", mount.toString(), "second", second.toString());
        ArchiveAgent.set(mount, "--release-after", "0");
        shell("echo one > one");
        agent.succeed(120, "run", "--once");
        Path away = Files.move(second, dir.resolve("away"));
        shell("echo two > two && sync two");
        Programs.Result lacking = agent.run(60, "verify", mount.toString());
        assertThat(lacking.output()).contains("/two has no copy in ", "1 file lacks copies");
        assertThat(lacking.exitCode()).isOne();

        agent.start("--interval", "1s");
        assertThat(shell("cat one")).isEqualTo("one\n");
        await(() -> agent.run(60, "verify", mount.resolve("two").toString())
                .output()
                .contains("verified 1 objects"));
        assertThat(isOnline("two")).isTrue();

        Files.move(away, second);
        await(() -> !isOnline("two"));
        agent.stop();
    }

    @Test
    void aVolumeThatKnowsNoStoreTakesItsOwnIntoUseAndGoesOnReleasing() throws Exception {
        shell("echo one > one");
        agent.archiveAndReleaseAll(120);
        shell("setfattr -x " + FileFacts.ARCHIVE_SETTINGS + " . && echo two > two");
        assertThat(agent.run(60, "run", "--once").output()).contains("archive store add");

        Programs.scoutfs("archive", "store", "add", "-p", mount.toString(), "cold", dir + "/store");

        assertThat(agent.archiveAndReleaseAll(120)).contains("has released files onto one copy");
        assertThat(isOnline("two")).isFalse();
        agent.succeed(120, "stage", "--all");
        assertThat(shell("cat one two")).isEqualTo("one\ntwo\n");
    }

    private boolean isOnline(String name) throws Exception {
        return Programs.scoutfs("stat", mount.resolve(name).toString()).matches("(?s).*offline_blocks +0\\b.*");
    }

    @Test
    void anOrderlyStopLeavesACurrentCatalog() throws Exception {
        agent.start("--catalog-interval", "1h", "--interval", "1h");
        await(() -> Files.exists(agent.store().resolve(CatalogState.FOLDER)));
        shell("echo last > report");
        agent.stop();
        assertThat(restore("/report")).isEqualTo(new Programs.Result(0, "last\n"));
    }

    /** The index never shows the log, and no inode of the other name lives until it is opened. */
    @Test
    void filesThatNeverRestAreSaved() throws Exception {
        Programs.require("python3");
        String program = """
            import os, sys, time
            os.chdir(sys.argv[1])
            with open("log", "w", buffering=1) as log:
                while True:
                    log.write("line\\n")
                    with open("new", "w") as new:
                        new.write("saved\\n")
                    os.rename("new", "saved")
                    time.sleep(0.005)
            """;
        Process busy = Programs.start(List.of(Programs.python(), "-c", program, mount.toString()));
        try {
            agent.start("--catalog-interval", "1s");
            await(() -> restore("/saved").output().equals("saved\n")
                    && restore("/log").output().startsWith("line\n"));
        } finally {
            busy.destroyForcibly().waitFor();
        }
    }

    @Test
    void aHugeSparseFileIsASmallObjectAndAStoreOnTheVolumeIsRefused() throws Exception {
        shell("printf x > huge && truncate -s 6T huge && echo later > later");
        agent.archiveAndReleaseAll(120);
        assertThat(agent.succeed(120, "verify", "--all")).contains("verified 2 objects", "present version 0");

        InProcess.Result refused =
                InProcess.run("archive", "store", "add", "-p", mount.toString(), "own", mount + "/a");
        assertThat(refused.err()).contains("is on the volume that it is to keep");
        assertThat(mount.resolve("a")).doesNotExist();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofMinutes(3)).pollInSameThread().until(condition);
    }

    @Test
    void verifyEndsWithTheStoreThatItCouldNotOpen() throws Exception {
        Path second = dir.resolve("second");
        for (Path store : List.of(agent.store(), second)) {
            String name = store.getFileName().toString();
            Programs.scoutfs("archive", "store", "add", "-p", mount.toString(), name, store.toString());
        }
        Files.move(second, dir.resolve("away"));
        List<String> words = ArchiveAgent.command(Map.of());
        words.addAll(List.of("archive", "verify", "-p", mount.toString(), "--all"));

        Programs.Result result = Programs.run(60, words);

        assertThat(result.exitCode()).isOne();
        assertThat(result.output().lines().toList().getLast()).startsWith(second + ": not verified: ");
    }
}
