package org.scoutfs.counter;

import java.util.Locale;

/** What can go wrong in a mount so that an administrator has to act, see {@link Troubles}. */
public enum Trouble {
    /** Reading or writing contents of files fails. */
    DATA_DEVICE,
    /** Reading or writing metadata fails. */
    METADATA_DEVICE,
    /** The changes of this mount cannot be made durable; it tries again. */
    COMMIT,
    /** As leader it cannot write the metadata of the volume; all mounts wait. */
    LEADER_COMMIT,
    /** A dead mount could not be fenced from this host lately. */
    FENCING,
    /** Programs got EIO lately. */
    INPUT_OUTPUT_ERROR,
    /** Something that a program wrote did not reach the volume, and the program was not told. */
    LOST_CHANGES,
    /** The mount was forced down: every operation fails until it is mounted again. */
    FORCED_DOWN,

    /** A daemon of the mount has died lately, and this one follows it. */
    RESTARTED,
    /** File locks do not hold on all hosts, and programs may be using them. */
    FILE_LOCKS,
    /** Programs get no file locks, because the leader does not know them. */
    FILE_LOCKS_REFUSED,
    /** Programs have waited in vain for an archive agent to make room on the data device, and get ENOSPC. */
    NO_SPACE,
    /** Programs got errors lately, because too many calls waited for the archive. */
    WAITS_REFUSED,

    /** This mount and the leader have different data devices, so one of the two has a clone. */
    DATA_DEVICE_DIFFERS;

    /** As the runtime directory and the metrics name it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
