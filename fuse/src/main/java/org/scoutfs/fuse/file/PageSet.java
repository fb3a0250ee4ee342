package org.scoutfs.fuse.file;

import java.util.BitSet;
import org.scoutfs.libc.Platform;

/**
 * Pages of one file, in bounded memory: of a large file several neighbours share a bit, so it may say yes too often but
 * never no. Ranges are bytes, {@code start} included, {@code end} not. Not safe for threads.
 */
final class PageSet {
    /** 16 KiB: each page of a file of half a gibibyte has its own. */
    private static final int MAX_BITS = 1 << 17;

    private static final long PAGE = Platform.pageBytes();
    private static final int PAGE_SHIFT = Long.numberOfTrailingZeros(PAGE);

    private BitSet bits = new BitSet(0);

    /** One bit stands for so many bytes, as a power of two. */
    private int shift = PAGE_SHIFT;

    boolean isEmpty() {
        return bits.isEmpty();
    }

    void add(long start, long end) {
        if (start >= end) {
            return;
        }
        while (end - 1 >>> shift >= MAX_BITS) {
            BitSet halved = new BitSet(MAX_BITS);
            bits.stream().forEach(bit -> halved.set(bit / 2));
            bits = halved;
            shift++;
        }
        bits.set((int) (start >>> shift), (int) (end - 1 >>> shift) + 1);
    }

    boolean touches(long start, long end) {
        long first = start >>> shift;
        if (start >= end || first >= MAX_BITS) {
            return false;
        }
        int found = bits.nextSetBit((int) first);
        return found >= 0 && found <= end - 1 >>> shift;
    }

    /** Pages that are partly in the range go too; but a bit stays unless all pages that share it go. */
    void remove(long start, long end) {
        long unit = 1L << shift;
        long first = (start & -PAGE) + unit - 1 >>> shift;
        long behind = end > Long.MAX_VALUE - PAGE ? MAX_BITS : (end + PAGE - 1 & -PAGE) >>> shift;
        if (first < behind && first < MAX_BITS) {
            bits.clear((int) first, (int) Math.min(behind, MAX_BITS));
        }
    }
}
