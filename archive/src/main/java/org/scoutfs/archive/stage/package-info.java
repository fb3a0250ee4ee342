/**
 * Staging: contents go from a store back into the volume.
 *
 * <pre>
 *   programs that wait    ProgramRecalls     ┐                         SmallStaging: neighbours in a pack, all at once
 *   requests of users     RequestedRecalls   ├─ RecallQueue ─ Recaller
 *   a command             BulkStage          ┘                         StageJob: any file, a slice at a time
 * </pre>
 *
 * <p>The three classes on the left only find the files and learn what became of them. The {@code RecallQueue} decides
 * what runs when, with a lane for each store, and when a file is tried again. A store whose media have to be loaded
 * brings a {@code RecallLane} of its own. Only one agent has its drives, so the others reach it through
 * {@code LoadRequests}.
 *
 * <p>A batch only takes files that are small, wholly offline and archived as they are, and the volume compares each
 * version. Whatever a batch leaves offline goes to a job, which alone orders restores and reports damage. A request
 * ends only when the contents are durable, or after its failure mark was set.
 */
@NullMarked
package org.scoutfs.archive.stage;

import org.jspecify.annotations.NullMarked;
