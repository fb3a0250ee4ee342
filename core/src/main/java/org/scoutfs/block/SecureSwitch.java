package org.scoutfs.block;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.format.SecretBlock;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeSecret;

/**
 * Makes a volume that no host has mounted secure or open (spec/format/super-block.md#secure-volumes). The mark in the
 * super block is set after the secret is stable and cleared before the secret is erased, so a crash leaves an open or a
 * secure volume. All is stable on return.
 */
public final class SecureSwitch {
    private SecureSwitch() {}

    /** Whether the volume is secure. It may be mounted. */
    public static boolean isOn(BlockDevice meta) throws IOException {
        return readSuper(meta).isSecure();
    }

    /** Makes the volume secure with {@code secret}, which replaces a former one. */
    public static void on(BlockDevice meta, VolumeSecret secret) throws IOException {
        SuperBlock superBlock = readSuper(meta);
        writeSecret(meta, superBlock.fsid(), secret);
        mark(meta, superBlock, true);
    }

    /** Makes the volume open and overwrites its secret. */
    public static void off(BlockDevice meta) throws IOException {
        mark(meta, readSuper(meta), false);
        MemorySegment zeros = smallBlock();
        for (long blkno : SecretBlock.BLKNOS) {
            meta.write(VolumeLayout.smallOffset(blkno), zeros);
        }
        meta.flush();
    }

    /** Writes both copies and leaves the super block alone: for a device that gets its super block later. */
    public static void writeSecret(BlockDevice meta, long fsid, VolumeSecret secret) throws IOException {
        for (long blkno : SecretCopies.read(meta, fsid).inOrderOfWriting()) {
            meta.write(VolumeLayout.smallOffset(blkno), SecretBlock.of(fsid, blkno, secret));
            meta.flush();
        }
    }

    private static SuperBlock readSuper(BlockDevice meta) throws IOException {
        MemorySegment block = smallBlock();
        meta.read(VolumeLayout.SUPER_OFFSET, block);
        List<String> problems = SuperBlockCheck.problems(block, 0);
        SuperBlock superBlock = SuperBlock.read(block, 0);
        if (!problems.isEmpty() || !superBlock.isMetaDevice()) {
            throw new IOException("'" + meta.name() + "' is not the metadata device of a volume"
                    + (problems.isEmpty() ? "" : ": " + problems.getFirst()));
        }
        return superBlock;
    }

    /** Only the first sector changes, so the write cannot be torn. */
    private static void mark(BlockDevice meta, SuperBlock superBlock, boolean secure) throws IOException {
        if (superBlock.isSecure() != secure) {
            superBlock.setSecure(secure);
            superBlock.setHeader(superBlock.header().withSeq(superBlock.header().seq() + 1));
            MemorySegment block = smallBlock();
            superBlock.writeBlock(block, 0);
            meta.write(VolumeLayout.SUPER_OFFSET, block);
        }
        // Also if nothing was written: an earlier attempt may have ended between its write and its flush.
        meta.flush();
    }

    private static MemorySegment smallBlock() {
        return MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
    }
}
