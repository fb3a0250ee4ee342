/**
 * Restoring: a state of the catalog becomes a volume, or a tree of files.
 * {@link org.scoutfs.archive.restore.RestoreStores} finds all stores from one of them. A
 * {@link org.scoutfs.archive.restore.RestorePlan} says which contents each file gets,
 * {@link org.scoutfs.archive.restore.VolumeFromStore} makes a volume of it, and
 * {@link org.scoutfs.archive.restore.Handover} gives that the stores. Only the last one writes to a store, and a drill
 * does not call it.
 *
 * <p>A file whose contents are in a missing store keeps its size and its records, and stays offline. The contents that
 * a retired store had are found through the lists in its heir.
 */
@NullMarked
package org.scoutfs.archive.restore;

import org.jspecify.annotations.NullMarked;
