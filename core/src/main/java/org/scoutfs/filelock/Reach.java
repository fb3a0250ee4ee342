package org.scoutfs.filelock;

/** Which programs the file locks of a mount hold against. */
public enum Reach {
    /** No leader has reported the other mounts yet. */
    UNKNOWN,
    /** The programs of all mounts; also where there is only this one. */
    ALL,
    /** Another mount keeps its locks to itself. */
    SOME,
    /** This mount has file_locks=local, and there are others. */
    LOCAL,
    /** The kernel has kept the locks since the mount was made, whatever the options say, and there are others. */
    KERNEL,
    /** The leader does not know file locks, so this mount refuses them. */
    OLD_LEADER
}
