package org.scoutfs.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.image.MetadataImage;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/** A copy of the metadata is as sound or as damaged as the volume, and tells no names if it is not to. */
@Tag("slow")
class ImageOfVolumeTest {
    private static final String SECRET = "confidential";
    private static final int FILES = 60;

    private static Host host;
    private static SmallVolume volume;

    @BeforeAll
    static void create() throws Exception {
        host = Host.system();
        volume = SmallVolume.create(64L << 30, 64L << 30, 0x4567, 26155);
        try (Mount mount = volume.mount(host)) {
            Vfs vfs = mount.vfs();
            long dir = SmallVolume.mkdir(vfs, SECRET + "-directory");
            for (int i = 0; i < FILES; i++) {
                long ino = SmallVolume.write(vfs, dir, SECRET + "-file-" + i, new byte[5000]);
                for (String name : new String[] {"user.", "scoutfs.srch.", "scoutfs.hide.", "security."}) {
                    vfs.setxattr(SmallVolume.ROOT, ino, SmallVolume.name(name + SECRET), value(), 0, false);
                }
                byte[] totl = SmallVolume.name("scoutfs.totl." + SECRET + ".1.2." + i % 7);
                vfs.setxattr(SmallVolume.ROOT, ino, totl, SmallVolume.name("5"), 0, false);
                byte[] indx = SmallVolume.name("scoutfs.indx." + SECRET + ".3." + i);
                vfs.setxattr(SmallVolume.ROOT, ino, indx, new byte[0], 0, false);
            }
            vfs.symlink(SmallVolume.ROOT, dir, SmallVolume.name(SECRET + "-link"), SmallVolume.name("/" + SECRET));
            vfs.syncfs();
            // leaves traces between the items of blocks
            for (int i = 0; i < FILES; i += 3) {
                vfs.unlink(SmallVolume.ROOT, dir, SmallVolume.name(SECRET + "-file-" + i));
            }
        }
        assertThat(volume.check(host).problems()).isEmpty();
        assertThat(blocksWithSecrets(volume.meta())).isNotEmpty();
    }

    /** Longer than one item. */
    private static byte[] value() {
        return SECRET.repeat(100).getBytes(StandardCharsets.US_ASCII);
    }

    @AfterAll
    static void close() {
        host.close();
    }

    private static MemoryDevice copy(SmallVolume of, boolean obscured) throws Exception {
        MemoryDevice copy = MemoryDevice.create("copy", of.meta().sizeBytes());
        new MetadataImage(host, of.meta(), copy, CheckProgress.NONE).copy(obscured);
        return copy;
    }

    private static CheckReport check(MemoryDevice meta) throws Exception {
        return VolumeCheck.runWithoutData(host, meta, CheckLimits.standard(), CheckProgress.NONE);
    }

    private static List<Long> blocksWithSecrets(MemoryDevice device) throws Exception {
        List<Long> found = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = arena.allocate(VolumeLayout.LARGE_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            // The volume has used only the first part of the device.
            for (long blkno = 0; blkno < 20_000; blkno++) {
                device.read(VolumeLayout.largeOffset(blkno), block);
                if (new String(block.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1).contains(SECRET)) {
                    found.add(blkno);
                }
            }
        }
        return found;
    }

    @Test
    void copyIsWhatTheVolumeIs() throws Exception {
        CheckReport original = volume.check(host);
        CheckReport copy = check(copy(volume, false));
        assertThat(copy.problems()).isEmpty();
        assertThat(copy.inodes()).isEqualTo(original.inodes());
        assertThat(copy.entries()).isEqualTo(original.entries());
    }

    @Test
    void damagesComeAlong() throws Exception {
        SmallVolume damaged = volume.copy();
        long root = volume.superBlock().dataAlloc().root().ref().blkno();
        SmallVolume.flip(damaged.meta(), VolumeLayout.largeOffset(root) + 100);
        assertThat(check(copy(damaged, false)).problems())
                .isNotEmpty()
                .containsExactlyElementsOf(damaged.check(host).problems());
    }

    @Test
    void obscuredCopyIsSoundAndTellsNoNames() throws Exception {
        MemoryDevice copy = copy(volume, true);
        CheckReport report = check(copy);
        assertThat(report.problems()).isEmpty();
        assertThat(report.entries()).isEqualTo(volume.check(host).entries());
        assertThat(blocksWithSecrets(copy)).isEmpty();
    }
}
