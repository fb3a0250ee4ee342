package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.mount.Unmount;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.testing.Needs;

/** The steps of docs/upgrades.md under a running mount. The commit that they start from is built from the history. */
@Tag("system")
class UpgradeIT {
    private static final String FROM = "7ff9044d";
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path LAUNCHER = ROOT.resolve("app/target/releases/" + FROM + "/scoutfs");
    private static final String JAVA = "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home");
    private static final String REFUSED = "it is of version 9";
    private static final int PORT = 23780;

    @TempDir
    private Path dir;

    private void mountWithThatCommit(String moreOptions) throws Exception {
        Programs.require("python3", "flock", "truncate", "umount", "git", "mvn");
        List<String> look = List.of("git", "-C", ROOT.toString(), "cat-file", "-e", FROM);
        Needs.that(Programs.run(60, look).exitCode() == 0, "the whole git history (git fetch --unshallow)");
        String script = """
            tree=$(dirname "$3")
            if [ ! -e "$3" ]; then mkdir -p "$tree"; git -C "$1" archive "$2" | tar -xC "$tree"; fi
            cd "$4"
            mkdir mnt
            truncate -s 64G meta.img data.img
            "$3" mkfs -Q "0,127.0.0.1,$5" meta.img data.img
            "$3" mount --log="$PWD/daemon.log" -o "quorum_slot_nr=0,metadev_path=meta.img$6" data.img mnt
            """;
        List<String> shell = List.of("env", JAVA, "sh", "-ec", script, "-");
        Programs.succeed(
                900, with(shell, ROOT.toString(), FROM, LAUNCHER.toString(), dir.toString(), "" + PORT, moreOptions));
    }

    @AfterEach
    void unmount() throws Exception {
        if (LocalMounts.at(top()) != null) {
            Unmount.unmount(top(), new Unmount.How(true, true), 60);
        }
    }

    @Test
    void programsKeepWhatTheyHold() throws Exception {
        mountWithThatCommit("");
        TestVolume volume = TestVolume.existing(dir);
        RestartIT.tell("upgrade", volume, dir, "FROM=" + LAUNCHER);
        volume.unmount();
        volume.check();
    }

    /** With this option that commit turns the permission checks of the kernel off, and no daemon can turn them on. */
    @Test
    void aMountForRootGoesOnAndIsToldToMountAgain() throws Exception {
        mountWithThatCommit(",only_root");
        ProcessHandle daemon = LocalMounts.daemonOf(top());

        Programs.Result refused = Programs.run(120, CommandJvm.command("restart", top().toString()));

        assertThat(refused.exitCode()).as(refused.output()).isNotZero();
        assertThat(refused.output()).contains("unmount and mount again");
        assertThat(LocalMounts.daemonOf(top())).isNotNull().isEqualTo(daemon);
        assertThat(Files.writeString(top().resolve("file"), "written")).hasContent("written");
    }

    @Test
    void theOptionsOfTheAgentBecomeSettingsAndTheAgentsOfThatCommitStop() throws Exception {
        mountWithThatCommit("");
        String store = dir.resolve("cold").toString();
        String[] conf = {"--store", store, "--release-after", "0s", "--keep", "0s", "--settle", "0s"};
        Programs.succeed(120, outdated("init", "--store", store));
        try (ArchiveAgent outdated = ArchiveAgent.withoutStore(top(), dir.resolve("outdated.log"))
                        .launchedBy("env", JAVA, LAUNCHER.toString());
                ArchiveAgent agent = ArchiveAgent.withoutStore(top(), dir.resolve("agent.log"))) {
            try {
                outdated.start(conf);
                writeAndAwaitRelease("before");
                Programs.scoutfs("restart", top().toString());

                Programs.Result refused = agent.run(120, "run", conf);
                assertThat(refused.exitCode()).as(refused.output()).isNotZero();
                List<String> commands = refused.lines().stream()
                        .filter(line -> line.startsWith("scoutfs archive "))
                        .toList();
                assertThat(commands).as(refused.output()).isNotEmpty();
                String function = "program=(\"$@\"); scoutfs() { \"${program[@]}\" \"$@\"; }\n";
                List<String> bash = List.of("bash", "-ec", function + String.join("\n", commands), "-");
                Programs.succeed(120, with(bash, CommandJvm.command().toArray(String[]::new)));

                agent.start();
                await().atMost(120, TimeUnit.SECONDS)
                        .untilAsserted(() -> assertThat(outdated.log()).contains(REFUSED));
                writeAndAwaitRelease("after");
                assertThat(top().resolve("before")).hasContent("before");
                assertThat(top().resolve("after")).hasContent("after");
                outdated.kill();
                agent.stop();
                assertThat(agent.log()).contains("stopped: archived 1 files").doesNotContain("new history");
            } finally {
                System.out.println(outdated.log() + "\n" + agent.log());
            }

            for (List<String> command : List.of(
                    with(outdated("run", "--once"), conf), outdated("prune", "--min-age", "0s", "--store", store))) {
                Programs.Result refused = Programs.run(120, command);
                assertThat(refused.exitCode()).as(refused.output()).isNotZero();
                assertThat(refused.output()).contains(REFUSED);
            }
            assertThat(agent.succeed(120, "verify", "--all")).contains("verified 2 objects");
        }
    }

    private void writeAndAwaitRelease(String name) throws IOException {
        String file = Files.writeString(top().resolve(name), name).toString();
        await().atMost(120, TimeUnit.SECONDS)
                .pollInterval(1, TimeUnit.SECONDS)
                .untilAsserted(
                        () -> assertThat(InProcess.run("stat", file).out()).containsPattern("offline_blocks +1"));
    }

    private Path top() {
        return dir.resolve("mnt");
    }

    private List<String> outdated(String command, String... options) {
        return with(List.of("env", JAVA, LAUNCHER.toString(), "archive", command, "-p", top().toString()), options);
    }

    private static List<String> with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }
}
