/**
 * Pruning: what neither the volume nor a kept state of the catalog needs is removed from a store. Agents run meanwhile.
 *
 * <p>{@link org.scoutfs.archive.prune.Prune} removes old states, then the objects that nothing needs, then repacks, and
 * last removes the control data of what is gone. A dry run makes the same decisions, and prints them. An object stays
 * if
 *
 * <ul>
 *   <li>it is young;
 *   <li>an inode that exists in a kept state names its place ({@code StateNeeds});
 *   <li>a file names its place, or may be about to ({@code FileNeeds});
 *   <li>a running agent may have read its record for a state that is not published yet ({@code NextState});
 *   <li>any of this is unknown.
 * </ul>
 *
 * <p>In a full store, {@code FullStore} may give up the copies of removed files that only the latest or the next state
 * keeps.
 *
 * <p>Before each deletion the volume is synced: a power failure cannot bring back a record that was seen to be gone.
 * Repacking changes no record. The new pack is durable and read back, then the list in {@code moved/} is written and
 * read back, then the old pack is deleted. A kill at any step loses nothing.
 *
 * <p>A kind of store may have its own {@code Sweeper}. That of tape deletes nothing: it notes what repack may leave
 * out, after the same guards.
 *
 * <p>Listings and needs are sorted in temporary files, 100 to 200 bytes for each copy, and merged. No cold contents are
 * read. One thread; time and randomness come from the host.
 */
@NullMarked
package org.scoutfs.archive.prune;

import org.jspecify.annotations.NullMarked;
