package org.scoutfs.mount;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Le;
import org.scoutfs.format.Magic;
import org.scoutfs.format.VolumeLayout;

/**
 * What a device held before a volume gets it. File systems, arrays and partition tables are found by marks near the
 * start and the end of a device, some by copies further inside. A mark that stays makes other programs take the device
 * for theirs: mdadm does so at the next boot.
 */
public final class FormerContents {
    /** The furthest marks known are the second header of LUKS, at 4 MiB, and the labels of ZFS, in the last 512 KiB. */
    private static final long EDGE_BYTES = 8L << 20;

    /** Copies of the super block of btrfs, and of the label of a Ceph OSD. */
    private static final long[] COPIES = {64L << 20, 256L << 30, 1L << 30, 10L << 30, 100L << 30, 1000L << 30};

    private static final int PIECE_BYTES = 64 << 10;
    private static final int MD_MAGIC = 0xa92b4efc;

    private final BlockDevice device;
    private final long end;
    private final MemorySegment piece;
    private final MemorySegment zeros;

    private FormerContents(BlockDevice device, Arena arena) {
        this.device = device;
        this.end = device.sizeBytes() / BlockDevice.ALIGNMENT * BlockDevice.ALIGNMENT;
        this.piece = arena.allocate(PIECE_BYTES, BlockDevice.ALIGNMENT);
        this.zeros = arena.allocate(PIECE_BYTES, BlockDevice.ALIGNMENT);
    }

    /**
     * Overwrites the places of marks with zeros; stable on return. What is zero already is not written, so that sparse
     * files stay sparse.
     *
     * <p>The mark by which the contents are found goes first. If this is cut off, nothing is taken for whole that has
     * lost a part.
     */
    public static void clear(BlockDevice device) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            new FormerContents(device, arena).clear();
        }
    }

    private void clear() throws IOException {
        // These stand behind a part of the contents, and are gone before that is touched.
        long[] behind = {end / PIECE_BYTES * PIECE_BYTES - PIECE_BYTES, end - 0x2000, 0x1000, VolumeLayout.SUPER_OFFSET
        };
        for (long offset : behind) {
            if (isMark(offset)) {
                clear(offset, offset + BlockDevice.ALIGNMENT);
            }
        }
        clear(0, BlockDevice.ALIGNMENT);
        clear(0, EDGE_BYTES);
        clear(Math.max(EDGE_BYTES, end - EDGE_BYTES), end);
        for (long offset : COPIES) {
            clear(offset, offset + BlockDevice.ALIGNMENT);
        }
    }

    /** Of an md array, whose members have it at the end or in the second block, or of a volume. */
    private boolean isMark(long offset) {
        if (offset < 0 || offset + BlockDevice.ALIGNMENT > end) {
            return false;
        }
        MemorySegment block = piece.asSlice(0, BlockDevice.ALIGNMENT);
        return !isReadable(offset, block) || Le.i32(block, 0) == MD_MAGIC || BlockHeader.magic(block, 0) == Magic.SUPER;
    }

    private void clear(long from, long to) throws IOException {
        boolean written = false;
        long limit = Math.min(to, end);
        for (long offset = from; offset < limit; offset += PIECE_BYTES) {
            long length = Math.min(PIECE_BYTES, limit - offset);
            MemorySegment now = piece.asSlice(0, length);
            MemorySegment cleared = zeros.asSlice(0, length);
            if (!isReadable(offset, now) || now.mismatch(cleared) >= 0) {
                device.write(offset, cleared);
                written = true;
            }
        }
        if (written) {
            device.flush();
        }
    }

    /** Writing may repair what cannot be read. */
    private boolean isReadable(long offset, MemorySegment into) {
        try {
            device.read(offset, into);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
