package org.scoutfs.host;

import java.util.Locale;

/** What an operation can wait for, see {@link CallerThread#waitFor}. */
public enum WaitCause {
    /** A cluster lock that this mount has to ask for, or that is just being taken away. */
    LOCK("a cluster lock"),
    COMMIT("the commit"),
    DEVICE("the device"),
    /** An answer of the leader to anything but the wish for a lock. */
    LEADER("the leader"),
    /** Contents that have to come back. */
    ARCHIVE("the archive"),
    /** Another operation of this mount, on the same inode mostly. */
    OPERATION("another operation"),
    /** Other mounts, while the volume looks full, to give back what they have freed. */
    SPACE("freed space"),
    /** A lock of flock(2) or fcntl(2) that another program holds. */
    FILE_LOCK("a file lock");

    private final String text;

    WaitCause(String text) {
        this.text = text;
    }

    /** For people: after the word "for". */
    public String text() {
        return text;
    }

    /** For programs: one word. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
