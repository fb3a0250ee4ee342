package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;

/**
 * One flipped bit in a record of free space: files can be read, the unmount ends, and a repair makes the volume whole.
 */
@Tag("slow")
class DamagedSpaceIT {
    private static final int PORT = 23397;

    /** Where the super block refers to meta_alloc[0], meta_alloc[1], data_alloc and server_meta_avail[1]. */
    private static final int[] REFERENCES = {616, 656, 696, 752};

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("umount", "truncate");
    }

    private static void flip(Path meta, int reference) throws IOException {
        try (FileChannel file = FileChannel.open(meta, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer number = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            file.read(number, VolumeLayout.SUPER_OFFSET + reference);
            long at = VolumeLayout.largeOffset(number.getLong(0)) + 100;
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, at);
            one.put(0, (byte) (one.get(0) ^ 1)).rewind();
            file.write(one, at);
        }
    }

    @Test
    void filesCanBeReadUntilTheVolumeIsRepaired() throws Exception {
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            Path file = volume.mountPoint().resolve("file");
            volume.mount("");
            Files.writeString(file, "contents");
            volume.unmount();
            for (int reference : REFERENCES) {
                flip(volume.meta(), reference);
                volume.mount("ro");
                assertThat(Files.readString(file)).isEqualTo("contents");
                volume.unmount();
                assertThatThrownBy(() -> volume.mount(""))
                        .isInstanceOf(FsException.class)
                        .hasMessageContaining("checksum does not match")
                        .hasMessageContaining("scoutfs repair");

                InProcess.Result repaired = InProcess.run(
                        "repair",
                        "--apply",
                        "--undo-file",
                        dir.resolve("undo" + reference).toString(),
                        volume.meta().toString(),
                        volume.data().toString());
                assertThat(repaired.exitCode())
                        .as(repaired.out() + repaired.err())
                        .isZero();
                volume.check();
                volume.mount("");
                Files.writeString(volume.mountPoint().resolve("new" + reference), "more");
                assertThat(Files.readString(file)).isEqualTo("contents");
                volume.unmount();
            }
            volume.check();
        }
    }
}
