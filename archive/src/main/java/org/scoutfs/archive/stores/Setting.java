package org.scoutfs.archive.stores;

import java.util.Locale;

/** A number that the volume keeps for its archive. The option of the same name overrides it for one process. */
public enum Setting {
    /** Files are released when they were not used for so many seconds. */
    RELEASE_AFTER(-1),
    /** Files are released when the data device is so many percent full. */
    HIGH_WATER(101),
    /** Releasing for space ends at so many percent. */
    LOW_WATER(-1),
    /** Files that were used within so many seconds are not released for space. */
    KEEP(600),
    /** A file is copied when it was unchanged for so many seconds. */
    SETTLE(10),
    /** Prune keeps what was removed or overwritten within so many seconds. */
    KEEP_PAST(24 * 3600),
    /** Writers wait for space until no room was made for so many seconds. With 0 they do not wait. */
    SPACE_WAIT(60);

    private final long unset;

    Setting(long unset) {
        this.unset = unset;
    }

    /** Returns the value that holds if neither the volume nor an option gives one. */
    public long unset() {
        return unset;
    }

    /** Returns its name in the stored settings and in options, such as {@code high-water}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
