package org.scoutfs.archive;

import java.util.Locale;

/** The kinds of problems that keep an archive agent from its work, and that an administrator has to act on. */
public enum ArchiveTrouble {
    /** The store is full, cannot be written, or does not answer. */
    STORE,
    /** Changed files cannot be read, or their records cannot be set. */
    ARCHIVING,
    /** Contents cannot be staged for now; programs wait for them. */
    STAGING,
    /** The archive does not have contents that were released; programs get EIO. */
    LOST,
    /**
     * Other users can access the store. This is detected by checking the store itself, because an agent may be unable
     * to write its status there.
     */
    EXPOSED,
    /** Copies or the catalog were found damaged. Agents and commands note this in the store. */
    DAMAGED,
    /** Files that are due are not released, for a reason other than a damaged copy. */
    RELEASING,
    /** Verification has stopped, or is overdue. This is detected from the data in the store. */
    UNVERIFIED,
    /** No prune has got to its end for too long. This is detected in the same way. */
    UNPRUNED,
    /** The store will soon be full. This is detected in the same way. */
    NEARLY_FULL,
    /** Files wait for a cartridge that is not in the library, or cannot be loaded. */
    TAPE,
    /**
     * The store has missed a restore, and still belongs to the former volume. This is detected by comparing store and
     * volume.
     */
    UNADOPTED;

    /** Returns the full message for {@link #EXPOSED}, with the given reason and advice on how to fix it. */
    public static String exposed(String reason) {
        return "other users can read the archived files of all users: " + reason
                + "; give the directory to root with mode 700, or set that in the options of its mount or export";
    }

    /** Returns the name of this trouble in the metrics. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
