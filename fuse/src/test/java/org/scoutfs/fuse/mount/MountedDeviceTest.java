package org.scoutfs.fuse.mount;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.Client;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.FuseOptions;
import org.scoutfs.fuse.MemoryVfs;
import org.scoutfs.fuse.Mounted;
import org.scoutfs.host.Host;
import org.scoutfs.testing.Needs;

/** A block device that is mounted already, by a daemon that lives or is dead. */
@Timeout(value = 60, unit = SECONDS)
@Tag("slow")
class MountedDeviceTest {
    private Path base = Path.of("");
    private Path second = Path.of("");
    private String loop = "";

    @BeforeEach
    void makeDevice() throws IOException, InterruptedException {
        Needs.fuse();
        Needs.loopDevices();
        MountedDevice.showConnections();
        base = Files.createTempDirectory(Path.of("/tmp"), "fuse-test-");
        second = Files.createDirectory(base.resolve("second"));
        Path image = base.resolve("image");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(1 << 20);
        }
        loop = output("losetup", "-f", "--show", image.toString());
        assertThat(loop).startsWith("/dev/loop");
    }

    @AfterEach
    void removeDevice() throws IOException, InterruptedException {
        if (loop.startsWith("/dev/loop")) {
            output("umount", "-l", second.toString());
            output("losetup", "-d", loop);
        }
        output("rm", "-r", "--one-file-system", base.toString());
    }

    private FuseOptions options() {
        return FuseOptions.of(loop).withBlockDevice(true);
    }

    @Test
    void aSecondMountIsOneMorePlaceOfTheFirst() throws Exception {
        assertThat(MountedDevice.showAt(Path.of(loop), second, 0)).isFalse();
        assertThat(MountTable.read().at(second)).isNull();
        try (Mounted m = new Mounted(options())) {
            Client c = m.client();
            c.number("put", m.path("f"), "abc");
            Path link = Files.createSymbolicLink(base.resolve("link"), Path.of(loop));

            assertThat(MountedDevice.showAt(link, second, MountFlag.READ_ONLY.bit() | MountFlag.NOSUID.bit()))
                    .isTrue();

            assertThat(c.call("get", second + "/f")).isEqualTo("'abc'");
            assertThat(c.number("put", second + "/g", "x")).as("EROFS").isEqualTo(-30);
            assertThat(c.number("put", m.path("g"), "x")).isEqualTo(1);
            assertThat(MountTable.read().at(second).options()).isEqualTo("ro,nosuid,relatime");
            m.mount.unmount(false);
            assertThat(MountTable.read().at(second))
                    .as("the daemon's places end together")
                    .isNull();
            m.mount.awaitUnmounted();
        }
    }

    @Test
    void whoMountsADeviceAtTheSameTimeLeavesTheFirstAlone() throws Exception {
        try (Mounted m = new Mounted(options());
                Host host = Host.system()) {
            assertThatThrownBy(() -> FuseMount.mount(new MemoryVfs(false), second, options(), host, new Counters()))
                    .isInstanceOf(DeviceMountedException.class);
            assertThatThrownBy(() -> FuseMount.mount(
                            new MemoryVfs(false), second, options().withMountFlags(1), host, new Counters()))
                    .isInstanceOf(DeviceMountedException.class);
            assertThat(MountTable.read().at(second)).isNull();
            assertThat(m.client().number("put", m.path("f"), "abc")).isEqualTo(3);
        }
    }

    @Test
    void otherMountNamespacesShowItToo() throws Exception {
        try (Mounted m = new Mounted(options())) {
            m.client().number("put", m.path("f"), "abc");
            List<String> command = new ArrayList<>(List.of("unshare", "-m", "--propagation", "private"));
            command.addAll(java(Visitor.class, loop, m.directory.toString(), second.toString()));
            Process visitor = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try {
                assertThat(visitor.inputReader().readLine()).isEqualTo("true abc");
                assertThat(MountTable.read().at(second)).isNull();
                assertThat(MountUsers.of(MountCalls.deviceOf(m.directory.toString())))
                        .anyMatch(user -> user.pid() == visitor.pid() && user.use() == MountUsers.Use.HAS_IT_MOUNTED);
            } finally {
                visitor.destroyForcibly().waitFor();
            }
            assertThat(m.client().call("get", m.path("f"))).isEqualTo("'abc'");
        }
    }

    /** Mounts the device where the first mount is not to be seen, and stays. */
    static final class Visitor {
        private Visitor() {}

        public static void main(String[] args) throws IOException {
            MountCalls.umount2(args[1], 0);
            boolean shown = MountedDevice.showAt(Path.of(args[0]), Path.of(args[2]), 0);
            System.out.println(shown + " " + Files.readString(Path.of(args[2], "f")));
            System.in.read();
        }
    }

    @Test
    void aDeadMountInUseIsNoObstacle() throws Exception {
        Path dead = Files.createDirectory(base.resolve("dead"));
        Process daemon = new ProcessBuilder(java(Daemon.class, loop, dead.toString()))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (Client c = new Client()) {
            assertThat(daemon.inputReader().readLine()).isEqualTo("mounted");
            c.number("chdir", dead);
            assertThat(MountUsers.of(MountCalls.deviceOf(dead.toString())))
                    .anyMatch(user -> user.pid() == c.number("pid") && user.use() == MountUsers.Use.WORKS_THERE);
            daemon.destroyForcibly().waitFor();
            output("umount", "-l", dead.toString());

            assertThat(MountedDevice.showAt(Path.of(loop), second, 0)).isFalse();
            try (Mounted m = new Mounted(options())) {
                assertThat(m.client().number("put", m.path("f"), "abc")).isEqualTo(3);
                assertThat(MountedDevice.showAt(Path.of(loop), second, 0)).isTrue();
                assertThat(m.client().call("get", second + "/f")).isEqualTo("'abc'");
            }
            c.number("chdir", "/");
            try (Mounted m = new Mounted(options())) {
                assertThat(MountTable.read().at(m.directory).type())
                        .as("nobody claims the device any more")
                        .isEqualTo("fuseblk.scoutfs");
            }
        } finally {
            daemon.destroyForcibly();
            output("umount", "-l", dead.toString());
        }
    }

    /** Serves until it is killed. */
    static final class Daemon {
        private Daemon() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            try (Host host = Host.system()) {
                FuseOptions options = FuseOptions.of(args[0]).withBlockDevice(true);
                FuseMount mount =
                        FuseMount.mount(new MemoryVfs(false), Path.of(args[1]), options, host, new Counters());
                System.out.println("mounted");
                mount.awaitUnmounted();
            }
        }
    }

    private static List<String> java(Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx64m",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        return command;
    }

    private static String output(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(Path.of("/").toFile())
                .redirectErrorStream(true)
                .start();
        String line = process.inputReader().readLine();
        process.waitFor();
        return line == null ? "" : line;
    }
}
