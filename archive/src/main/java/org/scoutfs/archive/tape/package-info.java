/**
 * Stores whose contents are on cartridges. docs/dev/tape-store.md has their formats, and says how they work.
 *
 * <pre>
 * control data   TapeData, CartridgeRecords, PieceLists, DeadCopies    what the warm place knows of the cartridges
 * layout         TapeLayout, TapeObject                                a copy on tape, seen as an object
 * drives         Libraries, CartridgeWriter, CartridgeTurns,           appending, reading in turns, and recording
 *                CartridgeReader, CartridgeScan                        what a cartridge has
 * batches        TapeCopies, TapeQueue, TapeBatch, TapeCatalog         the store's writer, and its catalog on tape
 * recalls        TapeOrder, TapeRecalls, TapeVisit                     one cartridge at a time, in the order of writing
 * jobs           JobClient, JobRunner, JobKinds                        all other work at the drives
 * upkeep         TapeSweep, CartridgeCheck, Repack, CartridgeGate      the medium's part of prune, verify and the gate
 * rebuilding     Rebuild, CatalogRecovery, LaterFiles, WarmPlace       a new warm place from the cartridges
 * status         LibraryReport, TapeCopy, TapeOutlook                  what any host can know without a drive
 * </pre>
 *
 * <p>No other package of the archive imports this one. {@code TapeKind} is found as a service, and the command gives
 * the agent {@code TapeWork} as its {@code Devices}.
 *
 * <p>Only the process with the store's lock changes the control data. All of it but the settings can be rebuilt from
 * the cartridges. A file counts as archived when the drive has confirmed it and its index is in the warm place.
 *
 * <p>An agent has the loops {@code archive-tape} and {@code archive-jobs} for each store, and {@code archive-recalls}
 * once, beside {@code archive-tape-others} for the stores that it does not write. They start a thread for each further
 * writer, each job and each cartridge that recalls read.
 *
 * <p>A cartridge is erased only if the store has the index of each of its tar files, and each member has a copy that
 * was read back from a sound cartridge or has passed {@link org.scoutfs.archive.upkeep.Gate}. {@code CartridgeGate}
 * checks that just before, so a repack may be killed at any step and repeated. Only one repack runs at a time, because
 * two could each rely on a copy on the cartridge that the other erases.
 */
@NullMarked
package org.scoutfs.archive.tape;

import org.jspecify.annotations.NullMarked;
