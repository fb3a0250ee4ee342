package org.scoutfs.app.unmounted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.format.VolumeLayout;

class CheckCommandTest {
    private static final int PORT = 24870;

    @TempDir
    private Path dir;

    private static InProcess.Result check(Path meta, Path data, String... options) {
        String[] words = new String[options.length + 3];
        words[0] = "check";
        words[1] = meta.toString();
        words[2] = data.toString();
        System.arraycopy(options, 0, words, 3, options.length);
        return InProcess.run(words);
    }

    @Test
    void saysWhatAVolumeHasAndFindsADamagedBlock() throws Exception {
        Images images = Images.create(dir, PORT);
        images.mounted(mount -> {
            Images.files(mount).mkdirs("/a/b");
            Images.write(mount, "/a/b/file", 5000);
        });

        InProcess.Result sound = check(images.meta(), images.data());
        assertThat(sound.err()).isEmpty();
        assertThat(sound.exitCode()).isZero();
        assertThat(sound.out())
                .isEqualTo(images.meta() + ": clean; 4 inodes, 3 directory entries, 0 metadata blocks lost\n");
        assertThat(check(images.meta(), images.data(), "--json").out())
                .isEqualTo("{\"clean\":true,\"problems\":0,\"inodes\":4,\"entries\":3,\"leaked_meta_blocks\":0}\n");

        assertThat(check(images.meta(), images.data(), "--memory", "8M", "--progress")
                        .exitCode())
                .isZero();

        long root = Images.superBlock(images.meta()).metaAlloc(0).root().ref().blkno();
        try (RandomAccessFile file = new RandomAccessFile(images.meta().toFile(), "rw")) {
            file.seek(root * VolumeLayout.LARGE_BLOCK_SIZE + 1000);
            file.write(0x5a);
        }

        InProcess.Result damaged = check(images.meta(), images.data());
        assertThat(damaged.exitCode()).isEqualTo(4);
        assertThat(damaged.out()).startsWith("problem: ").contains(Long.toString(root), " problems; ");
        assertThat(check(images.meta(), images.data(), "--json").out())
                .startsWith("{\"problem\":\"")
                .contains("{\"clean\":false,");
    }

    @Test
    void refusesAVolumeInUseUnlessToldThatNobodyHasIt() throws Exception {
        Images images = Images.create(dir, PORT + 1);
        images.mounted(mount -> {
            assertThat(check(images.meta(), images.data(), "--offline").err())
                    .startsWith("failed to open meta device '" + images.meta() + "': Device or resource busy (16)\n");
            Images.write(mount, "/file", 5000);
            mount.forceUnmount();
        });

        InProcess.Result crashed = check(images.meta(), images.data());
        assertThat(crashed.exitCode()).isEqualTo(1);
        assertThat(crashed.err())
                .startsWith("meta superblock mounted clients btree is not empty.\n")
                .contains("--offline")
                .endsWith("scoutfs: check failed: Device or resource busy (16)\n");
        assertThat(check(images.meta(), images.data(), "--offline").exitCode()).isZero();
    }

    @Test
    void namesDevicesThatAreNotAVolume() throws Exception {
        Images images = Images.create(dir, PORT + 2);
        assertThat(check(images.data(), images.meta()).err()).contains("is a data device");
        assertThat(check(Images.file(dir, "nothing", 1 << 20), images.data()).err())
                .startsWith("failed to read meta super block: Invalid argument (22): ");

        InProcess.Result swapped = check(images.data(), images.meta(), "--offline");
        assertThat(swapped.exitCode()).isEqualTo(4);
        assertThat(swapped.out()).startsWith("problem: ");
    }
}
