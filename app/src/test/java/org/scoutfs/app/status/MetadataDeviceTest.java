package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.mount.GoldenVolume;
import org.scoutfs.quorum.LeaderFinder;

/** {@code scoutfs status META-DEVICE}, with and without a mount on this host. */
class MetadataDeviceTest {
    @TempDir
    private Path dir;

    private InProcess.Result status(String... more) throws IOException {
        Path run = Files.createDirectories(dir.resolve("run"));
        return InProcess.run(Stream.concat(Stream.of("status", "--mounts", run.toString()), Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void aVolumeWithoutAMountIsShownButNotCalledWell() throws Exception {
        GoldenVolume.unpack(dir);
        String meta = dir.resolve("meta.img").toString();

        assertThat(status(meta).exitCode()).isEqualTo(3);
        assertThat(status(meta).out())
                .contains("The volume is not mounted on this host", ": no leader, open\n", "slot 0  not mounted")
                .doesNotContain("Event");
        assertThat(status("--long", meta).out()).containsPattern("Slot +Address +Rid +Event +Term +Server");
        assertThat(status("--json", meta).out()).contains("\"state\":\"nothing\"", "\"secure\":false", "\"use\":");
        assertThat(status("--archived", meta).exitCode()).isOne();
        assertThat(status(dir.resolve("data.img").toString()).err()).contains("is a data device");
        assertThat(status(dir.resolve("none").toString()).err()).contains("it is no metadata device");
    }

    /** The device of this mount is no volume: a command that opened it would fail. */
    @Test
    void aMountedVolumeIsReadByItsDaemonAndNotByTheCommand() throws Exception {
        GoldenVolume.unpack(dir);
        VolumeState onDevice = VolumeState.read(dir.resolve("meta.img"));
        Path files = new MountFolder(dir.resolve("run"))
                .mount("f.012345.r.fedcba", "/mnt/a", "10.0.0.1:42000", "", MountFolder.SOUND);
        String device = Files.createFile(dir.resolve("hangs")).toString();
        Files.writeString(files.resolve("fsid"), onDevice.id());
        Files.createDirectory(files.resolve("mount_options"));
        Files.writeString(files.resolve("mount_options/metadev_path"), device);

        Files.createDirectory(files.resolve(Roster.FILE));
        assertThat(status(device).out()).contains("the state of the volume could not be read");

        Files.delete(files.resolve(Roster.FILE));
        QuorumConfig config = onDevice.config();
        Roster roster = new Roster(
                onDevice.fsid(),
                config,
                onDevice.slots(),
                Map.of(-2L, new MountedClient(InetAddr.parse("10.0.0.7", 4711), MountedClient.FLAG_QUORUM)),
                new LeaderFinder.Leader(0, -3, config.slot(0)));
        Files.writeString(files.resolve(Roster.FILE), roster.text());
        assertThat(status(device).out()).containsPattern("10.0.0.7 +- +client");
        assertThat(status("--json", device).out()).contains("\"leader_slot\":0,\"leader_term\":18446744073709551613");
    }
}
