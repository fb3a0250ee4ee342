package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountFiles;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.mount.GoldenVolume;
import org.scoutfs.quorum.LeaderFinder;

class MountsCommandTest {
    @Test
    void volumeWhoseDeviceCannotBeReadHidesNoOther() {
        Roster roster = new Roster(3, QuorumConfig.EMPTY, Map.of(), Map.of(), null, false, false);
        List<MountFacts> mounts = List.of(
                mount("01", Map.of("mount_options/metadev_path", "/dev/one")),
                mount("02", Map.of("mount_options/metadev_path", "/dev/two")),
                mount("03", Map.of(Roster.FILE, roster.text())));
        List<String> shown = new ArrayList<>();

        assertThatThrownBy(() -> VolumeState.forEach(null, mounts, volume -> shown.add(volume.id())))
                .hasMessageContaining("cannot read '/dev/one'")
                .hasMessageContaining("cannot read '/dev/two'");
        assertThat(shown).containsExactly("0000000000000003");
    }

    /** The device of these mounts does not exist: a command that opened it would fail with ENOENT. */
    @Test
    void volumeIsReadByItsDaemonAndNotByTheCommand(@TempDir Path dir) throws Exception {
        GoldenVolume.unpack(dir);
        Path meta = dir.resolve("meta.img");
        Path run = dir.resolve("run");
        Path files = new MountFolder(run).mount("f.012345.r.fedcba", "/mnt/a", "", "", MountFolder.SOUND);
        VolumeState onDevice = VolumeState.read(meta);
        Files.writeString(files.resolve("fsid"), onDevice.id());
        Files.createDirectory(files.resolve("mount_options"));
        Files.writeString(
                files.resolve("mount_options/metadev_path"), dir.resolve("gone").toString());
        MountReader reader = MountReader.withRosters(run, 60_000);

        Files.createDirectory(files.resolve(Roster.FILE));
        assertThatThrownBy(() -> VolumeState.forEach(null, reader.read(), volume -> {}))
                .hasMessageContaining("it hangs, fails or is damaged");

        Files.delete(files.resolve(Roster.FILE));
        QuorumConfig config = onDevice.config();
        Roster roster = new Roster(
                onDevice.fsid(),
                config,
                onDevice.slots(),
                Map.of(-2L, new MountedClient(InetAddr.parse("10.0.0.7", 4711), MountedClient.FLAG_QUORUM)),
                new LeaderFinder.Leader(0, -3, config.slot(0)));
        Files.writeString(files.resolve(Roster.FILE), roster.text());
        List<VolumeState> shown = new ArrayList<>();
        VolumeState.forEach(null, reader.read(), shown::add);
        assertThat(shown)
                .containsExactly(new VolumeState(
                        onDevice.fsid(), config, onDevice.slots(), roster.clients(), roster.leader(), false));
    }

    private static MountFacts mount(String fsid, Map<String, String> more) {
        Map<String, String> files = new HashMap<>(more);
        files.putAll(Map.of("rid", "01", "fsid", fsid));
        return new MountFacts("f." + fsid, new MountFiles(files), Map.of(), Map.of());
    }

    @Test
    void durationsAreShort() {
        assertThat(MountsCommand.duration("3.249")).isEqualTo("3.2s");
        assertThat(MountsCommand.duration("725.0")).isEqualTo("12m05s");
        assertThat(MountsCommand.duration("14820.5")).isEqualTo("4h07m");
        assertThat(MountsCommand.duration("273600")).isEqualTo("3d04h");
        assertThat(MountsCommand.duration("")).isEqualTo("-");
    }
}
