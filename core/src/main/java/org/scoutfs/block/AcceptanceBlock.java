package org.scoutfs.block;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Magic;
import org.scoutfs.format.VolumeLayout;

/**
 * The record that an administrator has accepted a volume as open (spec/format/super-block.md#accepted-open-volumes). It
 * is a small block with nothing but a header, in the reserved start of the metadata device. No mount writes there, and
 * all writers write the same bytes, so the block needs no lock and may be written while the volume is mounted.
 */
public final class AcceptanceBlock {
    private static final long BLKNO = 13;

    private AcceptanceBlock() {}

    /** Records the acceptance, which is stable on return. */
    public static void write(BlockDevice meta, long fsid) throws IOException {
        meta.write(VolumeLayout.smallOffset(BLKNO), block(fsid));
        meta.flush();
    }

    /** Returns whether this volume has the record. A block that is damaged or cannot be read accepts nothing. */
    public static boolean isPresent(BlockDevice meta, long fsid) {
        MemorySegment found = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        try {
            meta.read(VolumeLayout.smallOffset(BLKNO), found);
        } catch (IOException e) {
            return false;
        }
        return found.mismatch(block(fsid)) < 0;
    }

    private static MemorySegment block(long fsid) {
        MemorySegment block = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        new BlockHeader(0, Magic.ACCEPTED_OPEN, fsid, 1, BLKNO).write(block, 0);
        BlockHeader.seal(block, 0, VolumeLayout.SMALL_BLOCK_SIZE);
        return block;
    }
}
