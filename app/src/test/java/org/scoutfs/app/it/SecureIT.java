package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.SecretSearch;
import org.scoutfs.app.mount.DaemonLauncher;
import org.scoutfs.app.status.VolumeState;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.mounts.OpenVolumeAcceptance;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeSecret;

/** Secure volumes with real daemons. */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SecureIT {
    private static final int PORT = 23715;
    private static final List<Integer> ALL = List.of(0, 1, 2);

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("umount", "truncate", "cp");
    }

    private static String scoutfs(String... words) {
        InProcess.Result result = InProcess.run(words);
        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    @Test
    void threeMountsOutliveTheirLeaderAndRefuseAnOldSecret() throws Exception {
        List<String> options = Collections.nCopies(3, "quorum_heartbeat_timeout_ms=2000");
        Path meta = dir.resolve("meta.img");
        try (TestCluster cluster = TestCluster.create(dir, PORT, 3, options)) {
            Files.writeString(cluster.mountPoint(0).resolve("file"), "first");
            assertThat(cluster.mountPoint(2).resolve("file")).hasContent("first");
            VolumeSecret old = SecretSearch.secretOf(meta);
            cluster.unmountOneByOne(ALL);
            scoutfs("secure", "new-secret", "-F", meta.toString());
            cluster.each(ALL, i -> {
                cluster.mount(i);
                return null;
            });

            int dead = cluster.leader();
            int next = (dead + 1) % 3;
            int last = (dead + 2) % 3;
            cluster.kill(dead);
            Files.writeString(cluster.mountPoint(next).resolve("file"), "second");
            assertThat(cluster.mountPoint(last).resolve("file")).hasContent("second");
            cluster.mount(dead);
            cluster.restart(cluster.leader());
            Files.writeString(cluster.mountPoint(last).resolve("file"), "third");
            assertThat(cluster.mountPoint(dead).resolve("file")).hasContent("third");

            refusesACopyWith(old, meta);
            cluster.unmountOneByOne(ALL);
            cluster.check();
        }
    }

    /** The copy names the present leader, as an earlier one does if the same slot led then. */
    private void refusesACopyWith(VolumeSecret old, Path meta) throws Exception {
        Path copy = dir.resolve("copy.img");
        Programs.succeed(60, List.of("cp", "--sparse=always", meta.toString(), copy.toString()));
        try (BlockDevice device = FileDevice.open(copy, Access.READ_WRITE, Sharing.EXCLUSIVE)) {
            SecureSwitch.writeSecret(device, VolumeState.read(meta).fsid(), old);
        }
        Path place = Files.createDirectory(dir.resolve("stale"));
        assertThatThrownBy(() -> DaemonLauncher.launch(
                        "norestart,metadev_path=" + copy, dir.resolve("data.img"), place, dir.resolve("stale.log")))
                .hasMessageContainingAll("this volume is secure", "does not share its secret");
    }

    @Test
    void theSecretStaysOnTheDeviceAndARestoredVolumeIsSecure() throws Exception {
        String store = dir.resolve("store").toString();
        VolumeSecret secret;
        try (TestVolume volume = TestVolume.create(Files.createDirectory(dir.resolve("first")), PORT + 3)) {
            String meta = volume.meta().toString();
            String place = volume.mountPoint().toString();
            Files.setPosixFilePermissions(volume.meta(), PosixFilePermissions.fromString("rw-r--r--"));
            secret = SecretSearch.secretOf(volume.meta());
            volume.mountLasting("");
            assertThat(volume.log()).content().contains("all users may read");
            Files.writeString(volume.mountPoint().resolve("file"), "kept");
            assertThat(Programs.observe("status").lines())
                    .anyMatch(line -> line.contains(place) && line.endsWith(", secure"));
            scoutfs("archive", "store", "add", "-p", place, "store", store);
            scoutfs("archive", "run", "-p", place, "--once");
            Path support = dir.resolve("support.tar.gz");
            Programs.scoutfs("support", "-o", support.toString());

            Path printed = Files.writeString(dir.resolve("printed"), Programs.scoutfs("print", meta));
            assertThat(printed).content().contains("  secure: yes\n");

            List<Path> outputs = new ArrayList<>(List.of(support, printed, volume.log()));
            outputs.addAll(files(Path.of(store)));
            for (MountFacts mount : MountFacts.all(MountFacts.RUN)) {
                if (mount.mountPoint().equals(place)) {
                    outputs.addAll(files(MountFacts.RUN.resolve(mount.ident())));
                }
            }
            assertThat(outputs).anyMatch(file -> file.endsWith("roster"));
            for (Path output : outputs) {
                assertThat(SecretSearch.isIn(secret, output)).as("%s", output).isFalse();
            }
            volume.unmount();

            scoutfs("secure", "off", "-F", meta);
            volume.mount("");
            assertThat(volume.mountPoint().resolve("file")).hasContent("kept");
            volume.unmount();
        }

        TestVolume restored = TestVolume.existing(Files.createDirectory(dir.resolve("second")));
        String meta = restored.meta().toString();
        String data = restored.data().toString();
        Programs.succeed(10, List.of("truncate", "-s", "64G", meta, data));
        assertThat(scoutfs("archive", "restore", "--store", store, meta, data)).contains("the new volume is secure");
        assertThat(Programs.run(60, CommandJvm.command("status", meta)).output())
                .contains(", secure\n");
        assertThat(SecretSearch.secretOf(restored.meta())).isNotEqualTo(secret);
        for (Path image : List.of(restored.meta(), restored.data())) {
            assertThat(Files.getPosixFilePermissions(image)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void anOpenVolumeWithTwoSlotsMountsAndIsRestoredOnlyWithOthers() throws Exception {
        String store = dir.resolve("store").toString();
        try (TestVolume volume = TestVolume.createOpen(Files.createDirectory(dir.resolve("first")), PORT + 5)) {
            try (BlockDevice device = FileDevice.open(volume.meta(), Access.READ_WRITE, Sharing.EXCLUSIVE)) {
                MemorySegment block = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
                device.read(VolumeLayout.SUPER_OFFSET, block);
                SuperBlock two = SuperBlock.read(block, 0);
                two.setQuorumConfig(
                        two.quorumConfig().withVersion(2).withSlot(1, InetAddr.parse("127.0.0.1", PORT + 6)));
                two.writeBlock(block, 0);
                device.write(VolumeLayout.SUPER_OFFSET, block);
            }
            volume.mount("");
            String place = volume.mountPoint().toString();
            scoutfs("archive", "store", "add", "-p", place, "store", store);
            scoutfs("archive", "run", "-p", place, "--once");
            volume.unmount();
        }
        String meta = dir.resolve("meta.img").toString();
        String data = dir.resolve("data.img").toString();
        Programs.succeed(10, List.of("truncate", "-s", "64G", meta, data));
        String slot = "0,127.0.0.1," + (PORT + 5);

        assertThat(InProcess.run("archive", "restore", "--store", store, meta, data)
                        .err())
                .contains("two quorum slots are unsafe", "-Q " + slot);
        assertThat(scoutfs("archive", "restore", "--drill", "-Q", slot, "--store", store, meta, data))
                .contains("the new volume is secure");
        assertThat(scoutfs("archive", "restore", "--force", "-Q", slot, "--store", store, meta, data))
                .contains("the new volume is open");
    }

    @Test
    void anOpenVolumeIsAcceptedForAllHostsWhileItIsMounted() throws Exception {
        try (TestCluster cluster = TestCluster.create(dir, PORT + 4, 1, List.of("", ""), List.of("--open"))) {
            assertThat(acceptance(cluster.mountPoint(1))).isEqualTo(OpenVolumeAcceptance.ACCEPTED);
            // The kernel module's mkfs leaves zeros in this block.
            try (BlockDevice meta = FileDevice.open(dir.resolve("meta.img"), Access.READ_WRITE, Sharing.SHARED)) {
                meta.write(VolumeLayout.smallOffset(13), MemorySegment.ofArray(new byte[4096]));
            }
            assertThat(acceptance(cluster.mountPoint(1))).isEqualTo(OpenVolumeAcceptance.OPEN);

            assertThat(scoutfs("secure", "off", "-p", cluster.mountPoints().getFirst()))
                    .endsWith(" is accepted as open\n");
            assertThat(acceptance(cluster.mountPoint(1))).isEqualTo(OpenVolumeAcceptance.ACCEPTED);
            cluster.unmountOneByOne(List.of(1, 0));
            cluster.check();

            scoutfs("secure", "on", "-F", dir.resolve("meta.img").toString());
            cluster.mount(0);
            assertThat(acceptance(cluster.mountPoint(0))).isEqualTo(OpenVolumeAcceptance.SECURE);
            assertThat(InProcess.run(
                                    "secure", "off", "-p", cluster.mountPoints().getFirst())
                            .err())
                    .contains("is secure, and stays so");
            assertThat(acceptance(cluster.mountPoint(0))).isEqualTo(OpenVolumeAcceptance.SECURE);
        }
    }

    private static OpenVolumeAcceptance acceptance(Path mountPoint) throws InterruptedException {
        return MountReader.withRosters(MountFacts.RUN, 60_000).read().stream()
                .filter(mount -> mount.mountPoint().equals(mountPoint.toString()))
                .map(OpenVolumeAcceptance::of)
                .findAny()
                .orElseThrow();
    }

    private static List<Path> files(Path directory) throws Exception {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).toList();
        }
    }
}
