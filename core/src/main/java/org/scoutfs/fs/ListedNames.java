package org.scoutfs.fs;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.Dirent;

/**
 * The names that a {@link ListingPass} has given before its end, as their hashes. An entry behind the end may have
 * taken one of them, and is then left out. The monitor of the pass guards this.
 */
final class ListedNames {
    /** Further names are not remembered. These take 2 MiB. */
    static final int MAX_NAMES = 1 << 17;

    private long[] positions = {};
    private long[] hashes = {};
    private int count;

    /** Made when it is needed, which takes another mount or a rename. */
    private long @Nullable [] sorted;

    /** Entries come in the order of their positions. */
    void add(Dirent entry) {
        if (count == MAX_NAMES || count > 0 && Long.compareUnsigned(entry.pos(), positions[count - 1]) <= 0) {
            return;
        }
        if (count == hashes.length) {
            positions = Arrays.copyOf(positions, Math.max(16, 2 * count));
            hashes = Arrays.copyOf(hashes, positions.length);
        }
        positions[count] = entry.pos();
        hashes[count++] = entry.hash();
        sorted = null;
    }

    /** The reader has not taken the entries from this position on. */
    void forgetFrom(long position) {
        while (count > 0 && Long.compareUnsigned(positions[count - 1], position) >= 0) {
            count--;
            sorted = null;
        }
    }

    boolean contains(Dirent entry) {
        if (sorted == null) {
            sorted = Arrays.copyOf(hashes, count);
            Arrays.sort(sorted);
        }
        return Arrays.binarySearch(sorted, entry.hash()) >= 0;
    }
}
