/**
 * The maintenance of cartridges: {@link org.scoutfs.archive.tape.maintenance.CartridgeCheck} verifies them,
 * {@link org.scoutfs.archive.tape.maintenance.Repack} empties them, and
 * {@link org.scoutfs.archive.tape.maintenance.Losses} declares them lost.
 * {@link org.scoutfs.archive.tape.maintenance.CartridgeUse} opens, closes and disables them. All these jobs run in the
 * process that has the drives and the store's lock, in parallel with its writer and its recalls.
 *
 * <p>A cartridge is erased or retired only if the store has the index of each of its tar files, and each member that
 * prune has not noted as dead has a copy that was read back from a sound cartridge. This is checked against the control
 * data just before, so a run may be killed at any step and repeated. Only one repack runs at a time, because two could
 * each rely on a copy on the cartridge that the other erases.
 */
@NullMarked
package org.scoutfs.archive.tape.maintenance;

import org.jspecify.annotations.NullMarked;
