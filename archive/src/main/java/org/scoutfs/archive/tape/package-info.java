/**
 * Stores whose contents are on cartridges. docs/dev/tape-store.md has their formats, and says how they work.
 *
 * <pre>
 * agent                      what an agent does with the drives of its host
 * maintenance                checking, emptying and giving up cartridges
 * jobs     write             how commands reach the drives; batches of files
 * rebuild  recall  kind      rebuilding a warm place from tape; recalls; the archive's entry point to tape
 * drives   status            writing and reading at the drives; the status that any host can read
 * layout                     a copy on tape, seen as an object
 * cartridges                 the control data in the warm place
 * </pre>
 *
 * <p>A package imports only from the lines below its own. No other package of the archive imports any of these
 * packages. The rest of the archive reaches tape through its own interfaces: {@code TapeKind} is found as a service,
 * and the command gives the agent {@code TapeWork} as its {@code Devices}.
 *
 * <h2>Control data</h2>
 *
 * <p>The control data of a tape store, below {@code tape/} in its warm place: which cartridges the store has, what is
 * on them, and where the pieces of each copy are. Everything except the settings can be rebuilt from the cartridges. No
 * class here uses a drive; docs/dev/tape-store.md has the formats.
 *
 * <h2>Layout</h2>
 *
 * <p>Makes a tape store look like any other store: its copies appear as objects with tables of checksums, though
 * reading their contents needs a drive.
 *
 * <h2>Drives</h2>
 *
 * <p>Writes and reads the cartridges of a tape store. {@link org.scoutfs.archive.tape.CartridgeWriter} appends and
 * records tar files, {@link org.scoutfs.archive.tape.CartridgeReader} reads them, and
 * {@link org.scoutfs.archive.tape.Libraries} holds the tape libraries that one process uses. See
 * docs/dev/tape-store.md.
 *
 * <h2>Rebuilding</h2>
 *
 * <p>Lets a tape store survive the loss of its warm place. {@link org.scoutfs.archive.tape.CatalogOnTape} writes to the
 * cartridges what their indexes do not contain, and {@link org.scoutfs.archive.tape.Rebuild} recreates the warm place
 * from both. docs/dev/tape-store.md has the formats.
 *
 * <h2>Recalls</h2>
 *
 * <p>Recalls from tape. {@code TapeOrder} is the lane for tape stores in the queue of recalls, and sorts the requested
 * files by cartridge. {@code TapeRecalls} starts a {@code TapeVisit} to read each cartridge, which uses the same
 * batches and jobs as all other staging.
 *
 * <h2>Writing</h2>
 *
 * <p>The writer of a tape store. Files wait in a queue until a batch is due, and count as archived when the drive has
 * confirmed that they are on tape. This package also decides when the catalog is written to tape.
 *
 * <h2>Jobs</h2>
 *
 * <p>How a command reaches the drives of a tape store. {@link org.scoutfs.archive.tape.JobClient} writes a request into
 * the warm place and follows its report. {@link org.scoutfs.archive.tape.JobRunner}, in the process that has the
 * store's lock, runs a {@link org.scoutfs.archive.tape.TapeJob} for it. See docs/dev/tape-store.md.
 *
 * <h2>Maintenance</h2>
 *
 * <p>The maintenance of cartridges: {@link org.scoutfs.archive.tape.CartridgeCheck} verifies them,
 * {@link org.scoutfs.archive.tape.Repack} empties them, and {@link org.scoutfs.archive.tape.Losses} declares them lost.
 * {@link org.scoutfs.archive.tape.CartridgeUse} opens, closes and disables them. All these jobs run in the process that
 * has the drives and the store's lock, in parallel with its writer and its recalls.
 *
 * <p>A cartridge is erased or retired only if the store has the index of each of its tar files, and each member that
 * prune has not noted as dead has a copy that was read back from a sound cartridge. This is checked against the control
 * data just before, so a run may be killed at any step and repeated. Only one repack runs at a time, because two could
 * each rely on a copy on the cartridge that the other erases.
 */
@NullMarked
package org.scoutfs.archive.tape;

import org.jspecify.annotations.NullMarked;
