package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.app.SecretSearch;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SecretBlock;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;
import org.scoutfs.mount.MountOptions;

@Tag("slow")
class SecureCommandTest {
    private static final int PORT = 24895;
    private static final String SLOT = "0,127.0.0.1," + PORT;

    @TempDir
    private Path dir;

    private Images images;
    private Path meta;

    @BeforeEach
    void create() throws IOException {
        images = new Images(Images.file(dir, "m.img", 4L << 30), Images.file(dir, "d.img", 8L << 30));
        meta = images.meta();
        assertThat(succeed("mkfs", "-A", "-V", "1", "-Q", SLOT, meta, images.data()))
                .contains("secure:");
    }

    private static InProcess.Result run(Object... words) {
        return InProcess.run(Arrays.stream(words).map(Object::toString).toArray(String[]::new));
    }

    private static String succeed(Object... words) {
        InProcess.Result result = run(words);
        assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
        return result.out();
    }

    private void damage(long blkno) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(meta.toFile(), "rw")) {
            file.seek(VolumeLayout.smallOffset(blkno) + 100);
            file.write(1);
        }
    }

    private void crashAMount() throws FsException {
        try (Host host = Host.system();
                Mount mount = Mount.open(host, meta, images.data(), MountOptions.parse("quorum_slot_nr=0"))) {
            mount.forceUnmount();
        }
    }

    @Test
    void aVolumeIsSwitchedAndRepeatingIsHarmless() throws Exception {
        VolumeSecret first = SecretSearch.secretOf(meta);
        assertThat(succeed("secure", "on", "-F", meta)).endsWith(" is secure already\n");
        assertThat(SecretSearch.secretOf(meta)).isEqualTo(first);
        assertThat(run("status", meta).out()).contains(", secure\n");
        assertThat(succeed("secure", "new-secret", "-F", meta)).endsWith(" has a new secret\n");
        VolumeSecret second = SecretSearch.secretOf(meta);
        assertThat(second).isNotEqualTo(first);

        assertThat(succeed("secure", "off", "-F", meta)).endsWith(" is now open\n");
        assertThat(SecretSearch.isIn(second, meta)).isFalse();
        assertThat(succeed("secure", "off", "-F", meta)).endsWith(" is open already\n");
        assertThat(run("status", meta).out()).contains(", open\n");

        assertThat(run("secure", "new-secret", "-F", meta).err()).contains("is open and has no secret");

        assertThat(succeed("secure", "on", "-F", meta)).endsWith(" is now secure\n");
        assertThat(SecretSearch.secretOf(meta)).isNotIn(first, second);
        assertThat(run("secure", "on", "-F", images.data()).err()).contains("is a data device");
        assertThat(run("secure", "off", meta).exitCode()).isEqualTo(64);
    }

    @Test
    void allWritersOfTheSuperBlockKeepTheVolumeSecure() throws Exception {
        VolumeSecret secret = SecretSearch.secretOf(meta);
        succeed("change-format-version", "-F", meta, images.data());
        succeed("change-quorum-config", "-F", "-Q", SLOT, meta);
        Images moved = new Images(meta, Images.file(dir, "new.img", 8L << 30));
        succeed("prepare-empty-data-device", meta, moved.data());
        moved.mounted(mount -> {
            assertThat(mount.formatVersion()).isEqualTo(2);
            Images.write(mount, "/file", 5000);
            assertThat(run("status", meta).out()).contains(", secure\n");
        });
        moved.check();
        assertThat(Images.superBlock(meta).isSecure()).isTrue();
        assertThat(SecretSearch.secretOf(meta)).isEqualTo(secret);
    }

    @Test
    void aRepairKeepsTheVolumeSecureAndItsUndoCannotSwitchIt() throws Exception {
        SuperBlock broken = Images.superBlock(meta);
        broken.setInodeCount(7);
        try (BlockDevice device = Images.open(meta)) {
            UnmountedDevices.writeSuper(device, broken);
        }
        damage(14);
        Path undo = dir.resolve("undo");
        assertThat(run("repair", "--apply", "--undo-file", undo, meta, images.data())
                        .out())
                .contains("block 14 is damaged");
        assertThat(Images.superBlock(meta).inodeCount()).isEqualTo(1);
        assertThat(Images.superBlock(meta).isSecure()).isTrue();
        assertThat(SecretSearch.isIn(SecretSearch.secretOf(meta), undo)).isFalse();
        assertThat(Files.getPosixFilePermissions(undo)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        succeed("repair", "--undo", undo, meta);
        assertThat(Images.superBlock(meta).isSecure()).isTrue();

        succeed("secure", "off", "-F", meta);
        assertThat(run("repair", "--undo", undo, meta).err()).contains("was used since");
    }

    @Test
    void aVolumeInUseIsNotSwitched() throws Exception {
        crashAMount();
        for (String change : List.of("off", "new-secret")) {
            assertThat(run("secure", change, "-F", meta).err())
                    .contains("must be fully recovered and cleanly unmounted");
        }
        images.mounted(mount -> {});
        succeed("secure", "off", "-F", meta);
        crashAMount();
        assertThat(run("secure", "on", "-F", meta).err()).contains("cleanly unmounted to be made secure");
    }

    @Test
    void oneDamagedCopyIsReportedAndWrittenAgain() throws Exception {
        VolumeSecret secret = SecretSearch.secretOf(meta);
        damage(12);
        images.mounted(mount -> {});
        InProcess.Result check = run("check", meta, images.data());
        assertThat(run("status", meta).out()).contains("warning  volume", "has only one copy left");
        assertThat(check.exitCode()).isEqualTo(4);
        assertThat(check.out()).contains("the copy in block 12 is damaged; 'scoutfs secure on'");
        assertThat(succeed("secure", "on", "-F", meta)).contains("two copies again");
        images.check();
        assertThat(SecretSearch.secretOf(meta)).isEqualTo(secret);
    }

    @Test
    void aLostSecretRefusesMountsAndIsReplacedEvenAfterACrash() throws Exception {
        crashAMount();
        for (long blkno : SecretBlock.BLKNOS) {
            damage(blkno);
        }
        assertThatThrownBy(() -> images.mounted(mount -> {})).hasMessageContainingAll("is lost", "secure new-secret");
        assertThat(run("status", meta).exitCode()).isEqualTo(2);
        assertThat(run("status", meta).out()).contains("is lost", "secure new-secret");
        assertThat(run("secure", "on", "-F", meta).err()).contains("secure new-secret");
        succeed("secure", "new-secret", "-F", meta);
        images.mounted(mount -> {});
        images.check();
    }

    @Test
    void imagesAreSecureWithAnotherSecret() throws Exception {
        VolumeSecret secret = SecretSearch.secretOf(meta);
        assertThat(SecretSearch.isIn(secret, meta)).isTrue();
        Path plain = dir.resolve("plain");
        Path obscured = dir.resolve("obscured");
        succeed("image", meta, plain);
        succeed("image", "--obscure", meta, obscured);
        for (Path image : List.of(plain, obscured)) {
            assertThat(SecretSearch.isIn(secret, image)).isFalse();
            succeed("check", image);
            assertThat(Images.superBlock(image).isSecure()).isTrue();
        }
        new Images(plain, images.data()).mounted(mount -> Images.write(mount, "/file", 1));
    }

    @Test
    void mkfsErasesTheSecret() throws Exception {
        VolumeSecret secret = SecretSearch.secretOf(meta);
        succeed("mkfs", "--open", "-f", "-A", "-Q", SLOT, meta, images.data());
        assertThat(SecretSearch.isIn(secret, meta)).isFalse();
        assertThat(Images.superBlock(meta).isSecure()).isFalse();
    }

    @Test
    void aDeviceThatAllUsersMayReadGetsAWarning() throws Exception {
        assertThat(run("secure", "on", "-F", meta).err()).isEmpty();
        Files.setPosixFilePermissions(meta, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(run("secure", "on", "-F", meta).err()).contains("all users may read", "chmod o-rw");
        assertThat(run("secure", "new-secret", "-F", meta).err()).isEmpty();
        assertThat(Files.getPosixFilePermissions(meta)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
}
