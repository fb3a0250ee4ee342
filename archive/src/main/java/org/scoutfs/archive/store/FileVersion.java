package org.scoutfs.archive.store;

import org.scoutfs.format.Timespec;

/**
 * Describes the data version of a file that is to be written as an object.
 *
 * @param holeBytes about how many bytes of the file are holes
 * @param maxStoredBytes an upper bound for the total size of the parts that are not holes
 */
public record FileVersion(long ino, long version, long size, long holeBytes, Timespec mtime, long maxStoredBytes) {
    /**
     * From this file size on, the expected length of an object decides the size of its upload parts in a bucket, and
     * whether the bucket accepts it.
     */
    public static final long HUGE_BYTES = 64L << 30;

    public FileVersion(long ino, long version, long size, long holeBytes, Timespec mtime) {
        this(ino, version, size, holeBytes, mtime, size);
    }

    /** Returns about how many bytes of the file are not holes. */
    long dataBytes() {
        return size - Math.max(0, holeBytes);
    }
}
