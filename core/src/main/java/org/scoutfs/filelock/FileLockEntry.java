package org.scoutfs.filelock;

import org.scoutfs.format.wire.RangeLock;

/** A lock that is held or waited for. */
public record FileLockEntry(long ino, RangeLock lock, Locker locker, boolean waiting) {}
