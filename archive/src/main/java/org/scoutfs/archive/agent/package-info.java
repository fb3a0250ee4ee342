/**
 * The archive agent, {@code scoutfs archive run}. It works in sessions. A session lasts until the mount ends, the
 * stores of the volume change, or a missing store comes back.
 *
 * <h2>Loops</h2>
 *
 * <pre>
 * for each store   archive-store     archives (StoreTasks)
 *                  archive-catalog   writes or copies the states
 *                  archive-watch     checks that the store is the right one, and writes the agent's status there
 * once             archive-wait      finds the programs that wait for files (RecallWork)
 *                  archive-queue     serves the requests to stage
 *                  archive-release   releases, and keeps the marks of files (ReleaseLoop)
 *                  archive-ask       answers the questions in the mailbox
 *                  archive-house     the roster, the settings, the demand for space, and the batches of other hosts
 * </pre>
 *
 * <p>A loop does one or more {@code Chore}s. Work that takes long, such as a copy, a merge or the upkeep, gets a thread
 * while it lasts. A store that hangs blocks only its own three loops, since all others reach it through calls that time
 * out. The housekeeping calls no store. The code for stores with tape drives is behind {@code Devices}. With
 * {@code --once}, {@code SingleRun} gives the same parts their turns until all work is done.
 *
 * <p>There are four ways to reach an agent: a program waits in the mount, a mark in the volume changes, a question
 * arrives in the mailbox, or a job for the drives appears in a tape store.
 *
 * <h2>The catalog</h2>
 *
 * <p>Only the agent that archives into a store adds states to it, in that store's {@code CatalogWork}. One store is the
 * writer, and the others copy. The {@link org.scoutfs.archive.store.CatalogMark} of the volume is all that they share,
 * so they may belong to different agents.
 *
 * <ul>
 *   <li>{@code CatalogTurn} decides which store writes. The writer stays until it fails, loses its agent, or leaves
 *       changes unsaved for an interval. A directory takes over from a bucket.
 *   <li>{@code StateWriter} publishes a state once an interval. It reads the volume right after files were archived,
 *       and publishes that read by itself if one of its {@code FreshVersions} ends before the next state.
 *   <li>{@code UnsavedCopies} has the files of the next state archived first, in all stores.
 *   <li>{@code StateCopier} copies the states of the other stores. A store that cannot get them writes for itself, and
 *       has a gap until it can.
 * </ul>
 *
 * <p>A version gets a state if it lives until the read that follows its record. That takes one commit and one read. It
 * takes up to a second more amid a pass of the archiver, and longer if reads would take more than a twentieth of the
 * time. The records that other hosts set are read within five seconds of their commit.
 *
 * <h2>Status</h2>
 *
 * <p>Gathers the status of an archive for commands and metrics.
 *
 * <p>{@code ArchiveProgress} asks one store whether an agent archives into it, and what problems the agent has.
 * {@code ArchiveBacklog} asks the volume which files that store still lacks. {@code DiskState} describes the data
 * device. {@code Explainer} answers {@code archive state --explain} with the {@code Plan} for one file, which a kind of
 * store may adjust through an {@code Outlook}. {@code StrandedSearch} finds the released files whose contents are only
 * in unusable stores. It keeps its result in a mark on the root directory, and {@code StoreMarks} keeps there what
 * {@code verify} and {@code retire} report. No other class here changes the volume.
 */
@NullMarked
package org.scoutfs.archive.agent;

import org.jspecify.annotations.NullMarked;
