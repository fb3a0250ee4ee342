package org.scoutfs.app.bulk;

import org.jspecify.annotations.Nullable;

/**
 * How a {@link RestoredTree} treats what exists.
 *
 * @param exact whether contents and extended attributes are compared, and not only sizes, times and permissions
 * @param aside the directory into which later names are moved; null if they stay
 * @param markSeconds the time for the {@link UnfinishedMark} of a directory that is made; 0 for none
 */
public record RestoreMode(
        boolean force,
        boolean exact,
        boolean dryRun,
        @Nullable String aside,
        long markSeconds) {
    boolean listsLater() {
        return exact && (force || dryRun);
    }
}
