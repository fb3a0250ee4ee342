/**
 * Moves contents between the data device and the stores: it stages files that are needed, and releases those whose
 * copies are safe.
 *
 * <h2>Staging</h2>
 *
 * <pre>
 *   programs that wait    ProgramRecalls     ┐                ┌ SmallStaging: many small files with one call
 *   requests of users     RequestedRecalls   ├─ RecallQueue ─┤
 *   a command             BulkStage          ┘                └ StageJob: any file, a slice at a time
 * </pre>
 *
 * <p>The three classes on the left only find the files and handle their {@code RecallResult}s. The {@code RecallQueue}
 * decides what runs when, with lanes for each store, and when a file is retried. {@code OfflineFile} finds the copies
 * of a file, and {@code StageSpace} the room for it. A store whose media have to be loaded has its own
 * {@code RecallLane}. Only one agent has the drives of such a store, so the others reach it through
 * {@code LoadRequests}.
 *
 * <p>A batch takes only files that are small, wholly offline and archived at their present data version, and the volume
 * checks each data version. Batches and jobs read in the same way, so a cold copy or a store that is down is the result
 * for a file in either. A file gets a {@code StageJob} after its batch only if the volume has not taken it, or if its
 * copies are damaged: only a job looks at the present records, and so may find that a file is lost. A request ends only
 * when the contents are durable, or after its failure mark was set.
 *
 * <h2>Releasing</h2>
 *
 * <p>{@code OnlineFiles}, {@code ReleaseRequests} and {@code NamedReleases} find the candidates. Every release goes
 * through {@code Releaser}, also that of the {@code ReadParts} of files that programs are still reading:
 *
 * <ol>
 *   <li>{@code Holds} decides from the file's status whether it is due, and has enough {@code LastingCopies}.
 *   <li>A {@code CopyCheck} reads the copies of a batch of files, and gives a finding for each. The
 *       {@code ReleaseChecker} lets a file pass only if each of its copies has the finding that it is safe, or if an
 *       administrator has named a file that differs from its sound copies.
 *   <li>The releaser reads the status again, since a check may take hours, and the volume compares the data version.
 * </ol>
 */
@NullMarked
package org.scoutfs.archive.space;

import org.jspecify.annotations.NullMarked;
