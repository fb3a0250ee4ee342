package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.scoutfs.archive.Digests;

/**
 * The blocks of 4 KiB in a part that are not all zeros. An object of the form {@link ObjectTable.Form#BLOCKS} stores a
 * part unchanged, or in the following way if that is shorter:
 *
 * <pre>
 * blocks            those with data, one behind the other; the last block of a file may be short
 * map, 128 bytes    a bit for each block of the part, the lowest bit first; 1 if the block is there
 * </pre>
 */
final class DataBlocks {
    static final int BLOCK_BYTES = 4096;
    static final int MAP_BYTES = ArchiveStore.PART_BYTES / BLOCK_BYTES / Byte.SIZE;

    private final MemorySegment part;
    private final BitSet map;

    /** Receives a run of consecutive blocks that hold data. */
    @FunctionalInterface
    interface RunVisitor {
        /**
         * Is called once for each run.
         *
         * @param offset where the run begins in the part
         */
        void visit(MemorySegment run, long offset) throws IOException;
    }

    private DataBlocks(MemorySegment part, BitSet map) {
        this.part = part;
        this.map = map;
    }

    static DataBlocks of(MemorySegment part) {
        DataBlocks blocks = new DataBlocks(part, new BitSet());
        for (int block = 0; (long) block * BLOCK_BYTES < part.byteSize(); block++) {
            blocks.map.set(block, !Digests.isZero(blocks.slice(block, block + 1)));
        }
        return blocks;
    }

    private MemorySegment slice(int first, int end) {
        long from = (long) first * BLOCK_BYTES;
        return part.asSlice(from, Math.min((long) end * BLOCK_BYTES, part.byteSize()) - from);
    }

    /** Returns how many bytes the blocks and their map take. */
    long storedBytes() {
        int end = map.length();
        long blocks = end == 0
                ? 0
                : (map.cardinality() - 1L) * BLOCK_BYTES + slice(end - 1, end).byteSize();
        return blocks + MAP_BYTES;
    }

    void forEachRun(RunVisitor visitor) throws IOException {
        for (int first = map.nextSetBit(0); first >= 0; ) {
            int end = map.nextClearBit(first);
            visitor.visit(slice(first, end), (long) first * BLOCK_BYTES);
            first = map.nextSetBit(end);
        }
    }

    ByteBuffer map() {
        return ByteBuffer.wrap(Arrays.copyOf(map.toByteArray(), MAP_BYTES));
    }

    /**
     * Decodes a stored part in its buffer: moves the blocks to their offsets, and fills the gaps with zeros.
     *
     * @param part has the length of the whole part, and begins with the stored blocks and their map
     * @return false if the map does not fit the number of stored bytes
     */
    static boolean expand(MemorySegment part, long storedBytes) {
        long from = storedBytes - MAP_BYTES;
        if (from < 0) {
            return false;
        }
        DataBlocks blocks = new DataBlocks(
                part, BitSet.valueOf(part.asSlice(from, MAP_BYTES).toArray(ValueLayout.JAVA_BYTE)));
        int count = (int) Math.ceilDiv(part.byteSize(), BLOCK_BYTES);
        if (blocks.map.length() > count || blocks.storedBytes() != storedBytes) {
            return false;
        }
        // No block moves towards the beginning, so going backwards overwrites none that is still needed.
        for (int block = count - 1; block >= 0; block--) {
            MemorySegment to = blocks.slice(block, block + 1);
            if (blocks.map.get(block)) {
                from -= to.byteSize();
                to.copyFrom(part.asSlice(from, to.byteSize()));
            } else {
                to.fill((byte) 0);
            }
        }
        return true;
    }
}
