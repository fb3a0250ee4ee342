/**
 * The upkeep of the stores: one join of what is wanted with what is held, and the jobs that act on its rows
 * (docs/dev/archive-design.md). Agents may run meanwhile.
 *
 * <pre>
 * Past           the states of all stores, and when each has ended
 * Wants          the versions that files and kept states name, sorted by name
 * Promise        which of those one store keeps, and which it must have
 * Join           where that store has each, and which it lacks
 *
 * Verification   reads the copies (ReadRound, CopyScan), and gives the missing and damaged ones to Fill
 * Retirement     has Fill give the heir all that the old store holds
 * Prune          condemns what is spare (Sweep), and deletes what was condemned days ago (Condemned)
 * Purge          takes files out of all states (Erasure) and out of stores (MisplacedCopies), and sweeps
 * Census         adds up the rows for a Report
 * Sweeper        lists the copies of a store on tape for Sweep, and notes those that it gives up
 * Schedule       says when an agent does these
 * </pre>
 *
 * <p>Only prune and purge take locks, because all else only adds objects. Each of its deletions has to pass
 * {@link org.scoutfs.archive.upkeep.Gate}, which believes nothing of the join. The volume is synced before a deletion,
 * so that a power failure cannot revive a record that prune saw as gone.
 *
 * <p>Wants and rows are sorted in temporary files, about 300 bytes for each copy. One thread makes all decisions. Time
 * and randomness come from the host.
 *
 * <h2>The gate</h2>
 *
 * <p>The second witness for all that destroys states and contents (docs/dev/decisions/0060-a-second-witness.md).
 *
 * <p>Prune and repack decide from the side of files and states what is wanted. The gate asks from the other side: an
 * object or a cartridge says which inodes and data versions it holds, and {@link org.scoutfs.archive.upkeep.Witness}
 * says whether a file or the past still wants one. It computes its own cut-off, and reads states as a restore does. It
 * repeats rules of the join on purpose, and must not use it: {@code AppFloorsTest} checks that, and that no contents
 * are destroyed in any other way.
 */
@NullMarked
package org.scoutfs.archive.upkeep;

import org.jspecify.annotations.NullMarked;
