/**
 * Prunes a store: removes everything that neither the volume nor a kept state of the catalog needs. Agents may run
 * meanwhile.
 *
 * <p>{@link org.scoutfs.archive.prune.Prune} removes old states, then the objects that nothing needs, then shrinks
 * packs ({@code PackShrinker}), and last removes the control data of deleted objects ({@code Orphans}). A dry run makes
 * the same decisions, and prints them. An object stays if
 *
 * <ul>
 *   <li>it was written recently;
 *   <li>an inode that exists in a kept state of any store refers to its location ({@code Survey},
 *       {@code OtherCatalogs});
 *   <li>a file refers to its location, or may be about to ({@code FileNeeds});
 *   <li>a running agent may have read its record for a state that is not published yet ({@code NextState});
 *   <li>any of this is unknown.
 * </ul>
 *
 * <p>Each deletion then has to pass {@link org.scoutfs.archive.gate.Gate}, which believes none of this. A dry run does
 * not ask it.
 *
 * <p>A prune that keeps less than keep-past removes nothing from a full store unless a dry run shows that this gives it
 * {@code Room}. In such a store, {@code FullStore} may give up the copies of removed files that only the latest or the
 * next state keeps.
 *
 * <p>The volume is synced before each deletion, so that a power failure cannot revive a record that prune saw as gone.
 * Shrinking a pack changes no record. First the new pack is made durable and read back, then the move list in
 * {@code moved/} is written and read back, and then the old pack is deleted. A kill at any step loses nothing.
 *
 * <p>A kind of store may have its own {@code Sweeper}. The sweeper for tape deletes nothing. After the same checks, it
 * notes which copies a repack may leave out.
 *
 * <p>The lists of stored and of needed objects are sorted in temporary files, about 300 bytes for each copy, and then
 * merged. No cold contents are read. One thread makes all decisions. In a bucket, the requests for several states or
 * packs run at once. Time and randomness come from the host.
 */
@NullMarked
package org.scoutfs.archive.prune;

import org.jspecify.annotations.NullMarked;
