package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountFiles;
import org.scoutfs.mount.GoldenVolume;

class MountsCommandTest {
    @Test
    void volumeWhoseDeviceCannotBeReadHidesNoOther(@TempDir Path dir) throws Exception {
        GoldenVolume.unpack(dir);
        Path meta = dir.resolve("meta.img");
        String fsid = VolumeState.read(meta).id();
        List<MountFacts> mounts = List.of(mount("01", dir.resolve("gone")), mount("02", meta), mount(fsid, meta));
        List<String> shown = new ArrayList<>();

        assertThatThrownBy(() -> VolumeState.forEach(null, mounts, volume -> shown.add(volume.id())))
                .hasMessageContaining("cannot read '" + dir.resolve("gone"))
                .hasMessageContaining("not the mounted volume 02");
        assertThat(shown).containsExactly(fsid);
    }

    private static MountFacts mount(String fsid, Path meta) {
        Map<String, String> files = Map.of("rid", "01", "fsid", fsid, "mount_options/metadev_path", meta.toString());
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
