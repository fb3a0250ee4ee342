/**
 * Restores a state of the catalog as a volume, or as a tree of files. {@link org.scoutfs.archive.restore.RestoreStores}
 * finds all stores, starting from one of them. A {@link org.scoutfs.archive.restore.RestorePlan} says which contents
 * each file gets. {@link org.scoutfs.archive.restore.VolumeFromStore} creates a volume from the plan, and
 * {@link org.scoutfs.archive.restore.Handover} makes that volume the owner of the stores. Only the handover writes to a
 * store, and a drill skips it.
 *
 * <p>A file whose contents are in a missing store keeps its size and its records, and stays offline. The contents that
 * a retired store had are found through the lists in its heir.
 */
@NullMarked
package org.scoutfs.archive.restore;

import org.jspecify.annotations.NullMarked;
