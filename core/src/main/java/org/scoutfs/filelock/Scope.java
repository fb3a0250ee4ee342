package org.scoutfs.filelock;

/** The mount option file_locks. */
public enum Scope {
    /** Not given: as CLUSTER in a JVM, where that costs nothing, and as LOCAL through FUSE (decision 49). */
    DEFAULT,
    CLUSTER,
    LOCAL
}
