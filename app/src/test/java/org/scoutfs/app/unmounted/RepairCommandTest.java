package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.format.SuperBlock;

class RepairCommandTest {
    private static final int PORT = 24960;

    @TempDir
    private Path dir;

    @Test
    void plansAppliesAndTakesBack() throws Exception {
        Images images = Images.create(dir, PORT);
        String meta = images.meta().toString();
        String data = images.data().toString();
        String undo = dir.resolve("meta.undo").toString();
        images.mounted(mount -> Images.write(mount, "/file", 5000));
        InProcess.Result sound = InProcess.run("repair", meta, data);
        assertThat(sound.err()).isEmpty();
        assertThat(sound.out()).isEqualTo(meta + ": 0 repairs possible, 0 problems left\n");
        assertThat(sound.exitCode()).isZero();

        SuperBlock broken = Images.superBlock(images.meta());
        long right = broken.inodeCount();
        broken.setInodeCount(right + 3);
        try (BlockDevice device = Images.open(images.meta())) {
            UnmountedDevices.writeSuper(device, broken);
        }

        InProcess.Result plan = InProcess.run("repair", meta, data);
        assertThat(plan.exitCode()).isEqualTo(3);
        assertThat(plan.out())
                .startsWith("can be mended: inode_count %d becomes %d\n".formatted(right + 3, right))
                .endsWith("Nothing was changed. Add --apply to mend it.\n");
        assertThat(Images.superBlock(images.meta()).inodeCount()).isEqualTo(right + 3);

        InProcess.Result applied = InProcess.run("repair", "--json", "--apply", "--undo-file", undo, meta, data);
        assertThat(applied.err()).isEmpty();
        assertThat(applied.out())
                .contains("{\"repair\":\"inode_count ")
                .endsWith(
                        "{\"applied\":true,\"repairs\":1,\"left\":0,\"more\":false,\"undo_file\":\"" + undo + "\"}\n");
        assertThat(applied.exitCode()).isZero();
        assertThat(InProcess.run("check", meta, data).exitCode()).isZero();
        assertThat(InProcess.run("repair", "--apply", "--undo-file", undo, meta, data)
                        .err())
                .contains("exists already");

        InProcess.Result undone = InProcess.run("repair", "--undo", undo, meta);
        assertThat(undone.err()).isEmpty();
        assertThat(undone.exitCode()).isZero();
        assertThat(Images.superBlock(images.meta()).inodeCount()).isEqualTo(right + 3);
        assertThat(InProcess.run("check", meta, data).exitCode()).isEqualTo(4);
    }

    @Test
    void refusesAVolumeInUseAndWrongFiles() throws Exception {
        Images images = Images.create(dir, PORT + 1);
        String meta = images.meta().toString();
        String data = images.data().toString();
        images.mounted(mount -> {
            assertThat(InProcess.run("repair", "--apply", meta, data).err()).contains("Device or resource busy");
            Images.write(mount, "/file", 5000);
            mount.forceUnmount();
        });
        InProcess.Result crashed = InProcess.run("repair", "--apply", meta, data);
        assertThat(crashed.exitCode()).isEqualTo(1);
        assertThat(crashed.err())
                .contains("The filesystem must be fully recovered and cleanly unmounted to be repaired");

        Path other = Files.writeString(dir.resolve("other"), "x".repeat(100));
        assertThat(InProcess.run("repair", "--undo", other.toString(), meta).err())
                .contains("is no undo file of a repair");
        assertThat(InProcess.run("repair", "--undo", other.toString(), "--apply", meta)
                        .err())
                .contains("--undo goes with neither");
        assertThat(InProcess.run("repair", "--undo-file", other.toString(), meta)
                        .err())
                .contains("--undo-file needs --apply");
    }
}
