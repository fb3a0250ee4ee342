package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.testing.Needs;

/**
 * What mount(8) and people expect of any file system on a block device, through the command and the helper of mount(8).
 */
@Tag("slow")
class KernelMountIT {
    private static final int PORT = 23460;
    private static final long SECONDS = 120;
    private static final Path ROOT =
            Path.of(System.getProperty("scoutfs.root", "..")).toAbsolutePath().normalize();

    @TempDir
    private static Path temporary;

    private static final List<String> LOOPS = new ArrayList<>();
    private static Path dir = Path.of("/");
    private static Path mnt = Path.of("/");

    @BeforeAll
    static void mountBlockDevices() throws Exception {
        Programs.require("mount", "umount", "truncate", "losetup", "unshare");
        dir = temporary.toRealPath();
        mnt = Files.createDirectory(dir.resolve("mnt"));
        for (String name : List.of("meta", "data")) {
            Programs.shell(10, "truncate -s 64G '%s/%s'".formatted(dir, name));
            Programs.Result loop = Programs.run(10, List.of("losetup", "--show", "-f", dir + "/" + name));
            Needs.that(loop.exitCode() == 0, "a free loop device", loop.output());
            LOOPS.add(loop.output().strip());
        }
        Programs.scoutfs("mkfs", "-Q", "0,127.0.0.1," + PORT, LOOPS.get(0), LOOPS.get(1));
        command("--log=" + dir + "/log", "-o", options() + ",quorum_slot_nr=0", LOOPS.get(1), mnt.toString());
    }

    @AfterAll
    static void removeEverything() throws Exception {
        try {
            if (LocalMounts.at(mnt) != null) {
                Programs.scoutfs("umount", mnt.toString());
            }
        } finally {
            for (String loop : LOOPS) {
                Programs.run(10, List.of("losetup", "-d", loop));
            }
        }
    }

    private static String options() {
        return "metadev_path=" + LOOPS.get(0);
    }

    /** {@code scoutfs mount}, which must succeed. */
    private static String command(String... words) throws Exception {
        List<String> all = new ArrayList<>(List.of("mount"));
        all.addAll(List.of(words));
        return Programs.succeed(SECONDS, CommandJvm.command(all.toArray(String[]::new)));
    }

    /** As mount(8) calls its helper. */
    private static Programs.Result helper(String options, Path place) throws Exception {
        return Programs.run(
                SECONDS,
                List.of(
                        "env",
                        "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                        "SCOUTFS_COMMAND=" + ROOT + "/scoutfs",
                        ROOT + "/packaging/mount.scoutfs",
                        LOOPS.get(1),
                        place.toString(),
                        "-o",
                        options));
    }

    @Test
    void aSecondMountShowsTheSameFilesAndLeavesTheFirstAlone() throws Exception {
        Programs.shell(10, "echo before > '%s/second-mount'".formatted(mnt));
        Path second = Files.createDirectory(dir.resolve("second"));
        // Another file of the same device, and a link to that.
        String numbers = MountTable.read().at(mnt).device().replace(':', ' ');
        Programs.shell(10, "cd '%s'; mknod node b %s; ln -s node link".formatted(dir, numbers));

        String said = command(
                "-o",
                options() + ",quorum_slot_nr=1,nosuid",
                dir.resolve("link").toString(),
                second.toString());

        assertThat(said).contains("take no effect: quorum_slot_nr=1", "is seen too");
        assertThat(Programs.shell(10, "cat '%s/second-mount'; umount '%s'".formatted(second, second)))
                .isEqualTo("before\n");

        Programs.Result elsewhere = Programs.run(
                SECONDS,
                List.of(
                        "unshare",
                        "-m",
                        "--propagation",
                        "private",
                        "sh",
                        "-ec",
                        "umount '%s'; \"$@\" > /dev/null; cat '%s/second-mount'".formatted(mnt, second),
                        "sh",
                        "env",
                        "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                        "SCOUTFS_COMMAND=" + ROOT + "/scoutfs",
                        ROOT + "/packaging/mount.scoutfs",
                        LOOPS.get(1),
                        second.toString(),
                        "-o",
                        "rw," + options()));
        assertThat(elsewhere).isEqualTo(new Programs.Result(0, "before\n"));
        Programs.shell(10, "echo after > '%s/second-mount'".formatted(mnt));
    }

    /** With the words that mount(8) gives, which has put together what holds and what is asked for. */
    @Test
    void remountsChangeTheFlagsOfEveryFileSystem() throws Exception {
        String shown = "user_id=0,group_id=0,default_permissions,allow_other,blksize=4096";
        assertThat(helper("ro,nosuid,relatime,remount," + shown, mnt)).isEqualTo(new Programs.Result(0, ""));
        assertThat(MountTable.read().at(mnt).options()).isEqualTo("ro,nosuid,relatime");
        assertThat(MountTable.read().at(mnt).superOptions()).startsWith("ro,");
        assertThat(Programs.run(10, List.of("touch", mnt + "/f")).output()).contains("Read-only file system");

        assertThat(helper("rw,relatime,remount,noatime,sync," + shown, mnt).exitCode())
                .isZero();
        assertThat(MountTable.read().at(mnt).options()).isEqualTo("rw,noatime");
        assertThat(MountTable.read().at(mnt).superOptions()).startsWith("rw,sync,");

        // By the command it is what is asked for that changes.
        command("-o", "remount,nodev,async", LOOPS.get(1), mnt.toString());
        assertThat(MountTable.read().at(mnt).options()).isEqualTo("rw,nodev,noatime");
        assertThat(MountTable.read().at(mnt).superOptions()).doesNotContain("sync");
        command("-o", "remount,dev,relatime", LOOPS.get(1), mnt.toString());
        assertThat(MountTable.read().at(mnt).options()).isEqualTo("rw,relatime");
    }

    @Test
    void readsMoveAccessTimesAsTheOptionsSay() throws Exception {
        String read =
                "f='%s/read'; echo x > \"$f\"; touch -a -d @1000000000 \"$f\"; dd if=\"$f\" of=/dev/null status=none "
                        .formatted(mnt);
        String moved = "; test \"$(stat -c %X \"$f\")\" != 1000000000 && echo moved || echo kept";
        assertThat(Programs.shell(10, read + moved)).isEqualTo("moved\n");
        assertThat(Programs.shell(10, read + "iflag=noatime" + moved)).isEqualTo("kept\n");
        command("-o", "remount,noatime", LOOPS.get(1), mnt.toString());
        assertThat(Programs.shell(10, read + moved)).isEqualTo("kept\n");
        command("-o", "remount,relatime", LOOPS.get(1), mnt.toString());
    }

    /**
     * The daemon has to mount in the process group that the kernel lets pass. Many kernels for virtual machines have no
     * automounts.
     */
    @Test
    void anAutomountDoesNotWaitForItself() throws Exception {
        Needs.machine(Files.readString(Path.of("/proc/filesystems")).contains("\tautofs\n"), "autofs");
        Path place = Files.createDirectory(dir.resolve("auto"));
        try (TestVolume volume = TestVolume.create(Files.createDirectory(dir.resolve("volume")), PORT + 1)) {
            List<String> words = new ArrayList<>(List.of(
                    Programs.python(), Programs.resource("automount.py", dir).toString(), place.toString()));
            words.addAll(CommandJvm.command(
                    "mount",
                    "--log=" + volume.log(),
                    "-o",
                    "metadev_path=" + volume.meta() + ",quorum_slot_nr=0",
                    volume.data().toString(),
                    place.toString()));
            assertThat(Programs.succeed(SECONDS, words)).isEqualTo("listed: []\nexpired: []\n");
        }
    }

    /** Commands look for the daemon of one mount among all that run on the machine. */
    @Test
    void aDaemonThatHangsKeepsNobodyElseWaiting() throws Exception {
        // The kernel has to ask for the attributes of the root from here on.
        Programs.shell(10, "touch '%s/new'".formatted(mnt));
        String daemon = Long.toString(LocalMounts.daemonOf(mnt).pid());
        Programs.succeed(10, List.of("kill", "-STOP", daemon));
        try {
            assertThat(CompletableFuture.supplyAsync(() -> LocalMounts.daemonOf(dir.resolve("elsewhere")))
                            .get(60, TimeUnit.SECONDS))
                    .isNull();
        } finally {
            Programs.succeed(10, List.of("kill", "-CONT", daemon));
        }
    }
}
