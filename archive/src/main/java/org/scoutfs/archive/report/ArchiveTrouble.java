package org.scoutfs.archive.report;

import java.util.Locale;

/** What can keep an archive agent from its work so that an administrator has to act. */
public enum ArchiveTrouble {
    /** The store is full, cannot be written, or does not answer. */
    STORE,
    /** Changed files cannot be read or recorded. */
    ARCHIVING,
    /** Contents cannot be staged for now; programs wait for them. */
    STAGING,
    /** The archive does not have contents that were released; programs get EIO. */
    LOST,
    /** Other users can get into the store. Found in the store itself, where an agent may be unable to write. */
    EXPOSED,
    /** Copies or the catalog were found damaged. Noted in the store, by agents and by commands. */
    DAMAGED,
    /** Files that are due are not released, for another reason than a damaged copy. */
    RELEASING,
    /** Scheduled verification has stopped, or is overdue. Found in the store. */
    UNVERIFIED,
    /** Files wait for a cartridge that is not in the library, or cannot be loaded. */
    TAPE,
    /** The store has missed a restore, and still belongs to the former volume. Found by comparing the two. */
    UNADOPTED;

    /** Completes the reason for {@link #EXPOSED}. */
    public static String exposed(String reason) {
        return "other users can read the archived files of all users: " + reason
                + "; give the directory to root with mode 700, or set that in the options of its mount or export";
    }

    /** As the metrics name it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Its name in the file in which an agent tells of itself. */
    public String line() {
        return word() + "_problem";
    }
}
