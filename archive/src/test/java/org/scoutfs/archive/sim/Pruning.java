package org.scoutfs.archive.sim;

import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.upkeep.Prune;

/**
 * One way to run prune.
 *
 * @param keepSeconds the {@code keep-past} that holds while it runs
 * @param now whether it deletes without having condemned
 * @param discards whether it gives up the past of its stores by their horizons instead
 */
record Pruning(long minAgeSeconds, long keepSeconds, boolean dryRun, boolean now, boolean discards) {
    /** With this {@code keep-past}, no state of a seed expires. It holds between the prunes. */
    static final long LONG_SECONDS = TimeUnit.DAYS.toSeconds(1000);

    /** Deletes at once what neither a file nor the past needs. */
    static Pruning atOnce(long minAgeSeconds, long keepSeconds) {
        return new Pruning(minAgeSeconds, keepSeconds, false, true, false);
    }

    Prune.Options options() {
        return new Prune.Options(minAgeSeconds, discards ? keepSeconds : 0, dryRun, now || discards, discards, false);
    }

    static ArchiveSettings.Change keep(long seconds, long nowSeconds) {
        return settings -> settings.value(Setting.KEEP_PAST) == seconds
                ? settings
                : KeepPast.confirm(settings.with(Setting.KEEP_PAST, seconds), nowSeconds);
    }
}
