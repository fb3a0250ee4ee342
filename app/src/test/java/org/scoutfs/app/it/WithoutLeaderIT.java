package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.system.ProcessEnd;

/**
 * The leader hangs and nobody fences it, or others keep a mount from leaving: processes can be killed, mounts and
 * daemons can be ended, and commands say what they wait for.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class WithoutLeaderIT {
    private static final int PORT = 24880;
    private static final int LEADER = 0;

    @TempDir
    private static Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("python3", "umount", "truncate", "kill", "unshare");
    }

    @Test
    void everybodyCanBeKilledAndEveryMountEnded() throws Exception {
        Path program = Programs.resource("waiting.py", dir);
        Path cluster = Files.createDirectory(dir.resolve("hanging"));
        try (TestCluster mounts = TestCluster.create(cluster, PORT, 1, 4, "")) {
            ProcessHandle leader = LocalMounts.daemonOf(mounts.mountPoint(LEADER));
            Path files = Files.createDirectory(mounts.mountPoint(1).resolve("files"));
            Programs.succeed(60, List.of(Programs.python(), program.toString(), files.toString(), "prepare"));
            Files.writeString(mounts.mountPoint(2).resolve("changed"), "not written yet");
            Files.writeString(mounts.mountPoint(3).resolve("changed"), "not written yet");
            Process user = Programs.start(List.of("sh", "-c", "cd '" + mounts.mountPoint(2) + "' && exec sleep 600"));
            await().atMost(20, TimeUnit.SECONDS)
                    .until(() -> user.toHandle().info().command().orElse("").endsWith("sleep"));
            Process closer = longerAndOpen(mounts);
            signal("STOP", leader);
            try {
                closer.getOutputStream().close();
                assertThat(closer.waitFor(20, TimeUnit.SECONDS)).isTrue();

                ProcessHandle third = LocalMounts.daemonOf(mounts.mountPoint(3));
                signal("TERM", third);
                assertThat(Programs.run(120, List.of(Programs.python(), program.toString(), files.toString()))
                                .output())
                        .isEqualTo("left: []\n");

                Programs.Result busy = umount(60, mounts.mountPoint(2));
                assertThat(busy.exitCode()).isEqualTo(32);
                assertThat(busy.output()).contains("process " + user.pid() + " (sleep) works there");
                assertEnds(umount(90, mounts.mountPoint(2), "-f"), mounts.mountPoint(2));
                // umount(8) itself, where no helper is installed; somebody waits inside
                ProcessHandle first = LocalMounts.daemonOf(mounts.mountPoint(1));
                Process caller =
                        Programs.start(List.of("mkdir", files.resolve("late").toString()));
                await().atMost(20, TimeUnit.SECONDS).until(() -> isWaiting(caller));
                Programs.run(
                        30, List.of("umount", "-i", "-f", mounts.mountPoint(1).toString()));
                assertThat(caller.waitFor(20, TimeUnit.SECONDS)).isTrue();
                ProcessEnd.await(first, 60);
                assertThat(LocalMounts.at(mounts.mountPoint(1))).isNull();
                ProcessEnd.await(third, 100);
                assertThat(Files.readString(mounts.log(3)))
                        .contains("has not left the cluster within", "It waited for");
            } finally {
                signal("CONT", leader);
                user.destroyForcibly();
                closer.destroyForcibly();
            }
            // It has lost some mounts, as if they had been killed, and goes on.
            assertThat(mounts.mountPoint(LEADER).resolve("files")).isDirectory();
        }
    }

    /**
     * A program that has made another mount's file longer, and closes it at the end of its input; the other mount has
     * the lock.
     */
    private static Process longerAndOpen(TestCluster mounts) throws IOException {
        String name = "closed";
        Files.writeString(mounts.mountPoint(2).resolve(name), "first ");
        // not by a shell, which closes a copy after each write
        String write = """
            import os, sys
            f = os.open(sys.argv[1], os.O_WRONLY | os.O_APPEND)
            os.write(f, b'second ')
            print('written', flush=True)
            sys.stdin.read()
            os.close(f)
            """;
        Process program = new ProcessBuilder(
                        Programs.python(),
                        "-c",
                        write,
                        mounts.mountPoint(1).resolve(name).toString())
                .start();
        assertThat(program.inputReader().readLine()).isEqualTo("written");
        Files.writeString(mounts.mountPoint(2).resolve(name), "third", StandardOpenOption.APPEND);
        return program;
    }

    @Test
    void commandsSayWhatAnUnmountWaitsFor() throws Exception {
        Path cluster = Files.createDirectory(dir.resolve("waiting"));
        try (TestCluster mounts = TestCluster.create(cluster, PORT + 1, 3, 3, "")) {
            Process holder = Programs.start(List.of("unshare", "-m", "--propagation", "private", "sleep", "600"));
            try {
                await().atMost(20, TimeUnit.SECONDS)
                        .until(() ->
                                holder.toHandle().info().command().orElse("").endsWith("sleep"));
                Programs.Result held = umount(60, mounts.mountPoint(2), "-t", "6");
                assertThat(held.exitCode()).isEqualTo(32);
                assertThat(held.output()).contains(holder.pid() + " (sleep) has it in a mount namespace of its own");
            } finally {
                holder.destroyForcibly().waitFor();
            }
            ProcessHandle third = LocalMounts.daemonOf(mounts.mountPoint(2));
            if (third != null) {
                ProcessEnd.await(third, 60);
            }
            int leader = mounts.leader();
            Path other = mounts.mountPoint(1 - leader);
            Programs.Result majority = umount(60, other, "-t", "6");
            assertThat(majority.exitCode()).isEqualTo(32);
            assertThat(majority.output()).contains("the last 2 (127.0.0.1, 127.0.0.1) leave together");
            assertEnds(umount(90, other, "-f"), other);
        }
    }

    private static boolean isWaiting(Process caller) throws IOException {
        return Files.readString(Path.of("/proc", Long.toString(caller.pid()), "wchan"))
                .startsWith("request_wait");
    }

    private static void assertEnds(Programs.Result ended, Path mountPoint) throws IOException {
        assertThat(ended.exitCode()).as(ended.output()).isZero();
        assertThat(LocalMounts.at(mountPoint)).isNull();
        assertThat(LocalMounts.daemonOf(mountPoint)).isNull();
    }

    private static Programs.Result umount(long timeoutSeconds, Path mountPoint, String... options)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("umount"));
        words.addAll(List.of(options));
        words.add(mountPoint.toString());
        return Programs.run(timeoutSeconds, CommandJvm.command(words.toArray(String[]::new)));
    }

    private static void signal(String name, ProcessHandle process) throws IOException, InterruptedException {
        Programs.succeed(10, List.of("kill", "-" + name, Long.toString(process.pid())));
    }
}
