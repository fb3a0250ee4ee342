package org.scoutfs.archive.store;

import org.scoutfs.format.Timespec;

/**
 * Which contents of which file an object is to have.
 *
 * @param holeBytes about how much of them are holes
 * @param maxStoredBytes not less than the parts that are no holes
 */
public record FileVersion(long ino, long version, long size, long holeBytes, Timespec mtime, long maxStoredBytes) {
    public FileVersion(long ino, long version, long size, long holeBytes, Timespec mtime) {
        this(ino, version, size, holeBytes, mtime, size);
    }
}
