package org.scoutfs.app.bulk;

import org.jspecify.annotations.Nullable;

/**
 * How a {@link RestoredTree} treats what exists.
 *
 * @param exact whether contents and extended attributes are compared, and not only sizes, times and permissions
 * @param aside the directory into which later names are moved; null if they stay
 */
record RestoreMode(
        boolean force,
        boolean exact,
        boolean dryRun,
        @Nullable String aside) {
    boolean listsLater() {
        return exact && (force || dryRun);
    }
}
