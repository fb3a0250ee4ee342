package org.scoutfs.filelock;

/** Which programs the file locks of a mount hold against. */
public enum Reach {
    /** No leader has reported the other mounts yet. */
    UNKNOWN(""),
    /** The programs of all mounts; also where there is only this one. */
    ALL(""),
    /** Another mount keeps its locks to itself. */
    SOME("file locks do not hold against another mount of the volume: it has local locks, or is of the kernel module or"
            + " an earlier release. 'scoutfs locks' names it"),
    /** This mount keeps its locks to itself, and there are others. */
    LOCAL("file locks hold on this host only, and the volume has other mounts. If programs on several hosts lock the"
            + " same files, unmount and mount with file_locks=cluster"),
    /** The leader does not know file locks. */
    OLD_LEADER("file locks hold on this host only while the kernel module or an earlier release leads the cluster");

    private final String warning;

    Reach(String warning) {
        this.warning = warning;
    }

    /** A sentence for people; empty if there is nothing to warn of. */
    public String warning() {
        return warning;
    }
}
