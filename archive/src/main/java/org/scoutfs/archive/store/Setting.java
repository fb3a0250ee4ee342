package org.scoutfs.archive.store;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.scoutfs.common.value.TimeSpan;

/** A numeric archive setting that the volume keeps. */
public enum Setting {
    /** The number of seconds without use after which a file is released. */
    RELEASE_AFTER(-1),
    /** The usage of the data device, in percent, at which releasing for space starts. */
    HIGH_WATER(101),
    /** The usage of the data device, in percent, at which releasing for space stops. */
    LOW_WATER(-1),
    /** The number of seconds after its last use during which a file is not released for space. */
    KEEP(600),
    /** The number of seconds for which a file must be unchanged before it is copied. */
    SETTLE(10),
    /** The number of seconds for which prune keeps removed or overwritten files. See {@link KeepPast}. */
    KEEP_PAST(TimeSpan.FOREVER),
    /** The number of seconds that writers wait for space while no room is being made. With 0, they do not wait. */
    SPACE_WAIT(60),
    /** The number of lasting copies that a file needs before it is released. */
    MIN_COPIES(2),
    /** The bytes that the daily verification reads from each store in a directory. */
    VERIFY_BUDGET(100L << 30),
    /** The same for each bucket, where reading may be billed. */
    BUCKET_BUDGET(1L << 30),
    /** The least number of seconds between the starts of two rounds of verification. */
    VERIFY_EVERY(TimeUnit.DAYS.toSeconds(30)),
    /** The number of seconds after which a copy that was not verified is reported. */
    VERIFY_MAX_AGE(TimeUnit.DAYS.toSeconds(365)),
    /** The number of seconds for which prune keeps the events of the journal. */
    KEEP_JOURNAL(TimeUnit.DAYS.toSeconds(400));

    private final long unset;

    Setting(long unset) {
        this.unset = unset;
    }

    /** Returns the default value, which applies if the volume has none. */
    public long defaultValue() {
        return unset;
    }

    /** Returns the setting's name in the stored settings and in options, such as {@code high-water}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
