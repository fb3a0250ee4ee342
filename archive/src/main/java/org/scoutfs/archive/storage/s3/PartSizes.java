package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import org.scoutfs.archive.storage.RejectedObjectException;

/** In what parts objects are sent. The same for the same expected length, so that another process can go on. */
final class PartSizes {
    static final int MAX_PARTS = 10_000;

    /** Amazon takes 48.8 TiB, in parts of 5 GiB. A part is kept in memory: 525 MiB at this limit. */
    static final long LONGEST_OBJECT = 5L << 40;

    /** Few requests, and little to send again. Servers take no parts below 5 MiB, but for the last one. */
    private static final int USUAL = 16 << 20;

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
