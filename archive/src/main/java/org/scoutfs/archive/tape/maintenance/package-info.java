/**
 * Looking after cartridges: {@link org.scoutfs.archive.tape.maintenance.CartridgeCheck} reads one whole,
 * {@link org.scoutfs.archive.tape.maintenance.Repack} empties some, and
 * {@link org.scoutfs.archive.tape.maintenance.Losses} gives one up.
 * {@link org.scoutfs.archive.tape.maintenance.CartridgeUse} opens, closes and disables them. All run in the process
 * that has the drives and the lock of the store, beside its writer and its recalls.
 *
 * <p>A cartridge is erased or forgotten only if the store has the index of each of its archives, and each member that
 * prune has not noted as dead has a copy that was read back from a sound cartridge. That is worked out from the control
 * data just before, so a run may be killed at any step and repeated. One repack runs at a time: two could each take the
 * other's cartridge for that copy.
 */
@NullMarked
package org.scoutfs.archive.tape.maintenance;

import org.jspecify.annotations.NullMarked;
