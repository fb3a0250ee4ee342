/**
 * Restoring: a state of the catalog becomes a volume, or a tree of files. A
 * {@link org.scoutfs.archive.restore.RestorePlan} says which contents each file gets,
 * {@link org.scoutfs.archive.restore.VolumeFromStore} makes a volume of it, and
 * {@link org.scoutfs.archive.restore.Handover} gives that the stores. Only the last one writes to a store.
 */
@NullMarked
package org.scoutfs.archive.restore;

import org.jspecify.annotations.NullMarked;
