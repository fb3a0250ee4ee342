package org.scoutfs.format;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One copy of the secret of a secure volume: a small block in the reserved start of the metadata device,
 * spec/format/super-block.md#secure-volumes.
 *
 * <pre>
 * off len field
 *   0  32 header   seq is 1
 *  32  32 secret   the rest of the block is zero
 * </pre>
 */
public final class SecretBlock {
    /** Behind the largest usual partition table, and apart from the signatures of swap space, ISO 9660 and JFS. */
    public static final List<Long> BLKNOS = List.of(12L, 14L);

    private static final int SECRET = BlockHeader.SIZE;

    private SecretBlock() {}

    /** The whole block with its checksum. */
    public static MemorySegment of(long fsid, long blkno, VolumeSecret secret) {
        MemorySegment block = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        new BlockHeader(0, Magic.SECRET, fsid, 1, blkno).write(block, 0);
        block.asSlice(SECRET).copyFrom(MemorySegment.ofArray(secret.bytes()));
        BlockHeader.seal(block, 0, VolumeLayout.SMALL_BLOCK_SIZE);
        return block;
    }

    /** Null unless type, volume, number and checksum are right. */
    public static @Nullable VolumeSecret read(MemorySegment block, long fsid, long blkno) {
        boolean valid = BlockHeader.magic(block, 0) == Magic.SECRET
                && BlockHeader.fsid(block, 0) == fsid
                && BlockHeader.blkno(block, 0) == blkno
                && BlockHeader.crcMatches(block, 0, VolumeLayout.SMALL_BLOCK_SIZE);
        return valid
                ? new VolumeSecret(block.asSlice(SECRET, VolumeSecret.BYTES).toArray(ValueLayout.JAVA_BYTE))
                : null;
    }
}
