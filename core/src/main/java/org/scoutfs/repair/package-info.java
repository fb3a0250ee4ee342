/**
 * Repairs volumes that nobody has mounted, on floor 5: what follows from something else that is whole, and nothing that
 * would need a guess.
 *
 * <p>{@link org.scoutfs.repair.RepairPlan} lets {@link org.scoutfs.check.VolumeCheck} say what is wrong, and
 * {@link org.scoutfs.repair.Repairer} put it right in an {@link org.scoutfs.repair.OverlayDevice}, which keeps all
 * changes in memory. Then it checks the result, and goes on until nothing is left that it can repair. So a plan is no
 * forecast: it has been carried out, and what it leaves is known.
 *
 * <p><b>Free space</b> follows from what is used. {@link org.scoutfs.repair.SpaceRenewal} empties damaged records of it
 * before all else, and frees what has no owner then; only if all that uses blocks is whole.
 *
 * <p><b>The mark.</b> A repair's changes are not in the change index. So a plan that changes files, names or attributes
 * sets a new {@link org.scoutfs.format.RepairMark}, which is checked, applied and undone with the rest.
 *
 * <p><b>Crashes.</b> Before the first byte of the volume changes, an {@link org.scoutfs.repair.UndoFile} is stable that
 * has all changed bytes as they were. Changed blocks go to free places, as in every commit, and the super block that
 * refers to them is written last. Only a list of free blocks that has one too many is changed in place. So a repair
 * that is cut short leaves the volume as damaged as it was, and one that is cut short while it writes the super block
 * is taken back with the file.
 */
@NullMarked
package org.scoutfs.repair;

import org.jspecify.annotations.NullMarked;
