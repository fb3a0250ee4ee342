package org.scoutfs.fs;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Dirent;

/**
 * The names that a {@link ListingPass} has given, as their hashes. An entry behind its end may have taken one of them,
 * and is then left out. The monitor of the pass guards this.
 */
final class ListedNames {
    /** Further names are not remembered. These take about 2 MiB. */
    static final int MAX_NAMES = 1 << 17;

    private long[] positions = {};
    private long[] hashes = {};
    private byte[] lengths = {};
    private int count;
    private long bytes;

    /** The first so many hashes, sorted. It is made when it is needed, which takes another mount or a rename. */
    private long @Nullable [] sorted;

    /** Entries come in the order of their positions. */
    void add(Dirent entry) {
        if (isFull() || count > 0 && Long.compareUnsigned(entry.pos(), positions[count - 1]) <= 0) {
            return;
        }
        if (count == hashes.length) {
            positions = Arrays.copyOf(positions, Math.max(16, 2 * count));
            hashes = Arrays.copyOf(hashes, positions.length);
            lengths = Arrays.copyOf(lengths, positions.length);
        }
        positions[count] = entry.pos();
        lengths[count] = (byte) entry.name().length;
        hashes[count++] = entry.hash();
        bytes += entry.name().length;
    }

    boolean isFull() {
        return count == MAX_NAMES;
    }

    /** The sum of their lengths, which for all names is the size of the directory. */
    long bytes() {
        return bytes;
    }

    /** The reader has not taken the entries from this position on. */
    void forgetFrom(long position) {
        while (count > 0 && Long.compareUnsigned(positions[count - 1], position) >= 0) {
            bytes -= Byte.toUnsignedInt(lengths[--count]);
        }
        if (sorted != null && sorted.length > count) {
            sorted = null;
        }
    }

    /** Names may have moved, so those that were added since the last question count from now on. */
    void refresh() {
        sorted = null;
    }

    boolean contains(Dirent entry) {
        if (sorted == null) {
            sorted = Arrays.copyOf(hashes, count);
            Arrays.sort(sorted);
        }
        return Arrays.binarySearch(sorted, entry.hash()) >= 0;
    }
}
