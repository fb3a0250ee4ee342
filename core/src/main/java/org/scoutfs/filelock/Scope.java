package org.scoutfs.filelock;

/** The mount option file_locks. */
public enum Scope {
    /** The default: a lock holds against other hosts, or is refused (decision 49). */
    CLUSTER,
    /** The administrator has chosen locks that hold on this mount only. */
    LOCAL
}
