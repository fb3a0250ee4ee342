package org.scoutfs.archive;

import java.util.Locale;

/** The counters that an agent keeps from its start. */
public enum AgentCount {
    FILES_ARCHIVED,
    BYTES_ARCHIVED,
    /** The files that changed while they were being copied. They are archived again because of that change. */
    FILES_CHANGED_WHILE_COPIED,
    /** The failed attempts to archive a file. Such files are retried. */
    FILES_NOT_ARCHIVED,
    FILES_RELEASED,
    BYTES_RELEASED,
    /** The files that were due but were not released, for example because a copy is missing or damaged. */
    RELEASES_REFUSED,
    FILES_STAGED,
    BYTES_STAGED,
    /**
     * The attempts to stage that were postponed, because a store or the volume could not be used for the moment.
     * Waiting programs keep waiting.
     */
    STAGES_PUT_OFF,
    /** The waiting operations that failed with EIO, for example because the archive does not have their contents. */
    WAITS_FAILED,
    /** The waiting operations that failed with ENODATA, because recalls are disabled and the file was not requested. */
    WAITS_REFUSED;

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
