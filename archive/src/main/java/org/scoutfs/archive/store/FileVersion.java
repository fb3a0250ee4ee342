package org.scoutfs.archive.store;

import org.scoutfs.format.Timespec;

/**
 * Which contents of which file an object is to have.
 *
 * @param holeBytes about how much of them are holes
 * @param maxStoredBytes not less than the parts that are no holes
 */
public record FileVersion(long ino, long version, long size, long holeBytes, Timespec mtime, long maxStoredBytes) {
    /**
     * From this size on, the length of an object decides the size of its parts in a bucket, and whether it is taken.
     */
    public static final long HUGE_BYTES = 64L << 30;

    public FileVersion(long ino, long version, long size, long holeBytes, Timespec mtime) {
        this(ino, version, size, holeBytes, mtime, size);
    }

    /** Returns about how many bytes are no holes. */
    long dataBytes() {
        return size - Math.max(0, holeBytes);
    }

    /** Describes the contents of an object that are to be written again under a name. */
    static FileVersion of(ObjectName name, StoredObject source) {
        return new FileVersion(
                name.ino(), name.version(), source.size(), source.size() - source.dataBytes(), Timespec.ZERO);
    }
}
