package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import org.scoutfs.archive.backend.RejectedObjectException;

/**
 * Chooses the size of the parts in which an object is uploaded. The same expected length always gives the same size, so
 * that another process can resume the upload.
 */
final class PartSizes {
    static final int MAX_PARTS = 10_000;

    /**
     * The largest object that is written to a bucket. Amazon accepts 48.8 TiB in parts of 5 GiB, but each part is kept
     * in memory, and already takes 525 MiB at this limit.
     */
    static final long LONGEST_OBJECT = 5L << 40;

    /**
     * The usual part size: it needs few requests, and a retry repeats little. Servers refuse parts below 5 MiB, except
     * the last.
     */
    private static final int USUAL = 8 << 20;

    private static final int STEP = 1 << 20;

    private PartSizes() {}

    static int of(String name, long expectedBytes) throws IOException {
        if (expectedBytes > LONGEST_OBJECT) {
            throw new RejectedObjectException("object " + name + " would have " + expectedBytes
                    + " bytes, and ScoutFS writes at most 5 TiB into one object of a bucket:"
                    + " split the file, or use a directory as the store");
        }
        long least = Math.ceilDiv(expectedBytes, MAX_PARTS);
        return Math.toIntExact(Math.max(USUAL, Math.ceilDiv(least, STEP) * STEP));
    }
}
