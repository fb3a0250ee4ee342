/**
 * Staging: writes the contents of released files from a store back into the volume.
 *
 * <pre>
 *   programs that wait    ProgramRecalls     ┐                         SmallStaging: many small files with one call
 *   requests of users     RequestedRecalls   ├─ RecallQueue ─ Recaller
 *   a command             BulkStage          ┘                         StageJob: any file, a slice at a time
 * </pre>
 *
 * <p>The three classes on the left only find the files and handle their results. The {@code RecallQueue} decides what
 * runs when, with lanes for each store, and when a file is retried. A store whose media have to be loaded has its own
 * {@code RecallLane}. Only one agent has the drives of such a store, so the others reach it through
 * {@code LoadRequests}.
 *
 * <p>A batch takes only files that are small, wholly offline and archived at their present data version, and the volume
 * checks each data version. Batches and jobs read in the same way, so a cold copy or a store that is down is the result
 * for a file in either. A file gets a {@code StageJob} after its batch only if the volume has not taken it, or if its
 * copies are damaged: only a job looks at the present records, and so may find that a file is lost. A request ends only
 * when the contents are durable, or after its failure mark was set.
 */
@NullMarked
package org.scoutfs.archive.stage;

import org.jspecify.annotations.NullMarked;
