package org.scoutfs.archive.prune;

import java.util.concurrent.TimeUnit;

/** The safety margins of prune beyond its options: how long other processes may take for what they have begun. */
final class Margins {
    /** How long a second copy of the same data version is kept, because a repair may be about to record it. */
    static final long REPAIR_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /**
     * How long a copy of an earlier data version is kept, because an agent may still record it as an interim copy. The
     * limit also applies to a file that is now empty, which gets no later copy to supersede this one.
     */
    static final long INTERIM_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /** The time after writing a pack within which all records that refer to it are set. */
    static final long RECORDED_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /**
     * The minimum time for which the note stays that says an object was deleted from a full store, because an agent may
     * still publish a state that refers to the object.
     */
    static final long GIVEN_UP_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /** The least age of what a prune without its lock removes, because a second prune may start and write packs. */
    static final long UNLOCKED_SECONDS = 1;

    private Margins() {}
}
