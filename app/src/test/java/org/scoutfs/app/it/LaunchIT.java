package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.mount.ClassPath;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.ProcessEnd;

/** How mounts start on users' hosts, through the launcher script and the helper of mount(8). */
@Tag("slow")
class LaunchIT {
    private static final int PORT = 23420;
    private static final int SYS_RESOURCE = 24;
    private static final Path ROOT =
            Path.of(System.getProperty("scoutfs.root", "..")).toAbsolutePath().normalize();

    @TempDir
    private Path dir;

    private TestVolume volume;

    @BeforeEach
    void makeVolume() throws Exception {
        Programs.require();
        volume = TestVolume.create(dir, PORT);
    }

    @AfterEach
    void removeMount() throws Exception {
        if (volume != null) {
            volume.close();
        }
    }

    /** The class archives of the build name the jars by their paths. */
    @Test
    void aMovedTreeMountsWithItsOwnJars() throws Exception {
        Path first = Files.createDirectory(dir.resolve("first"));
        copyBuiltTree(first);
        launcher(first, "--version");
        Path moved = Files.move(first, dir.resolve("moved"));

        launcher(
                moved,
                "mount",
                "--log=" + volume.log(),
                "-o",
                "metadev_path=" + volume.meta() + ",quorum_slot_nr=0",
                volume.data().toString(),
                volume.mountPoint().toString());

        ProcessHandle daemon = LocalMounts.daemonOf(volume.mountPoint());
        assertThat(Files.readString(Path.of("/proc", Long.toString(daemon.pid()), "cmdline")))
                .contains(moved + "/app/target/scoutfs-app-")
                .doesNotContain(first + "/");
        volume.unmount();
    }

    /**
     * Others may wait for its writes then. The flag of the kernel is PF_MEMALLOC_NOIO; a container's root may lack the
     * right to it.
     */
    @Test
    void aDaemonGoesOnWhileMemoryRunsOut() throws Exception {
        volume.mount("");
        Path process = Path.of("/proc", Long.toString(volume.daemon().pid()));
        boolean allowed = Programs.shell(10, "grep CapEff /proc/self/status")
                        .strip()
                        .transform(line ->
                                Long.parseLong(line.substring(line.lastIndexOf('\t') + 1), 16) >> SYS_RESOURCE & 1)
                == 1;
        assertThat(read(process.resolve("oom_score_adj"))).isEqualTo(allowed ? "-900\n" : "0\n");
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            List<Path> readers = threads.filter(
                            thread -> read(thread.resolve("comm")).startsWith("fuse"))
                    .toList();
            assertThat(readers).isNotEmpty().allSatisfy(reader -> {
                String stat = read(reader.resolve("stat"));
                long flags =
                        Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ")[6]);
                assertThat((flags & 0x80000) != 0)
                        .as(read(reader.resolve("comm")))
                        .isEqualTo(allowed);
            });
        }
        volume.unmount();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One of its two dead control mounts is taken away by hand before, which leaves the directory below. */
    @Test
    void whatAKilledDaemonLeavesGoesWithTheNextMount() throws Exception {
        volume.mount("");
        String ident = MountFacts.all(MountFacts.RUN).stream()
                .filter(mount ->
                        mount.get("mountpoint").equals(volume.mountPoint().toString()))
                .map(MountFacts::ident)
                .findFirst()
                .orElseThrow();
        List<Path> left = List.of(MountFacts.RUN.resolve(ident), Path.of("/run/scoutfs-debug", ident));
        volume.kill();
        volume.removeDeadMount();
        Programs.run(10, List.of("umount", "-i", "-l", left.getFirst().toString()));

        volume.mount("");

        assertThat(left).allSatisfy(directory -> assertThat(directory).doesNotExist());
        volume.unmount();
    }

    /** A program with that path compiled in may mount volumes itself. */
    @Test
    void aMountMadeInsideTheShadowIsSeenInSysfs() throws Exception {
        String seen = Programs.succeed(
                60,
                List.of(
                        ROOT + "/packaging/scoutfs-sysfs-shadow",
                        "env",
                        "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                        "sh",
                        "-ec",
                        """
                        trap 'umount -i -l "$5"' EXIT
                        ident=$("$1/scoutfs" mount --log="$2" -o "metadev_path=$3,quorum_slot_nr=0" "$4" "$5" | sed 's/.*(\\(.*\\))/\\1/')
                        cat "/run/scoutfs/$ident/mountpoint" "/sys/fs/scoutfs/$ident/mountpoint"
                        """,
                        "sh",
                        ROOT.toString(),
                        volume.log().toString(),
                        volume.meta().toString(),
                        volume.data().toString(),
                        volume.mountPoint().toString()));

        assertThat(seen.lines())
                .containsExactly(
                        volume.mountPoint().toString(), volume.mountPoint().toString());
    }

    /**
     * Without a leader they wait; mount(8), its helper and the command are killed, each of another mount, and a command
     * is told to end.
     */
    @Test
    void aMountThatIsKilledWhileItWaitsLeavesNothing() throws Exception {
        Programs.shell(10, "truncate -s 64G '%s/meta3' '%s/data3'".formatted(dir, dir));
        Programs.scoutfs(
                "mkfs",
                "-Q",
                "0,127.0.0.1," + (PORT + 1),
                "-Q",
                "1,127.0.0.1," + (PORT + 2),
                "-Q",
                "2,127.0.0.2," + (PORT + 2),
                dir + "/meta3",
                dir + "/data3");
        // Stands for mount(8): the helper looks at the name of its parent.
        Path mount = dir.resolve("mount");
        Files.writeString(mount, "#!/bin/sh\n'" + ROOT + "/packaging/mount.scoutfs' \"$@\"\nexit $?\n");
        assertThat(mount.toFile().setExecutable(true)).isTrue();
        List<Process> started = new ArrayList<>();
        List<ProcessHandle> daemons = new ArrayList<>();
        try {
            for (int i = 0; i < 4; i++) {
                Path place = Files.createDirectory(dir.resolve("waits" + i));
                started.add(Programs.start(List.of(
                        "env",
                        "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                        "SCOUTFS_COMMAND=" + ROOT + "/scoutfs",
                        mount.toString(),
                        dir + "/data3",
                        place.toString(),
                        "-o",
                        "metadev_path=" + dir + "/meta3")));
            }
            for (int i = 0; i < 4; i++) {
                daemons.add(daemon(dir.resolve("waits" + i)));
            }

            // from mount(8) down: it, the helper, the command
            started.get(0).destroyForcibly();
            helper(started.get(1)).destroyForcibly();
            command(started.get(2)).destroyForcibly();
            command(started.get(3)).destroy();

            for (ProcessHandle daemon : daemons) {
                ProcessEnd.await(daemon, 60);
            }
            assertThat(LocalMounts.all()).noneMatch(entry -> entry.directory().startsWith(dir));
        } finally {
            started.forEach(Process::destroyForcibly);
            daemons.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static ProcessHandle daemon(Path place) {
        return Awaitility.await()
                .atMost(60, TimeUnit.SECONDS)
                .until(() -> LocalMounts.daemonOf(place), Objects::nonNull);
    }

    private static ProcessHandle helper(Process mount) {
        return mount.toHandle().children().findFirst().orElseThrow();
    }

    /** The helper has another child, which passes on what the command says. */
    private static ProcessHandle command(Process mount) {
        return helper(mount)
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
    }

    private static void copyBuiltTree(Path tree) throws Exception {
        Path target = Files.createDirectories(tree.resolve("app/target"));
        Path lib = Files.createDirectory(target.resolve("lib"));
        Files.copy(ROOT.resolve("scoutfs"), tree.resolve("scoutfs"));
        Path jar = Path.of(ClassPath.ofCommand());
        for (Path file : List.of(jar, jar.resolveSibling("short.jsa"), jar.resolveSibling("long.jsa"))) {
            Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(jar.resolveSibling("lib"), "*.jar")) {
            for (Path file : jars) {
                Files.copy(file, lib.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /** Runs the launcher script of a tree, which must succeed. */
    private static void launcher(Path tree, String... words) throws Exception {
        List<String> command = new ArrayList<>(
                List.of("env", "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"), tree + "/scoutfs"));
        command.addAll(List.of(words));
        Programs.succeed(60, command);
    }
}
