/**
 * Staging: contents go from a store back into the volume.
 *
 * <pre>
 *   programs that wait (a recall)    Stager, ReadAhead            ┐    SmallStaging: neighbours in a pack, all at once
 *   requests of users                StageQueue, RequestedStage   ├──  StageJob: any file, a slice at a time
 *   a command with the store         BulkStage                    ┘
 * </pre>
 *
 * <p>Files on tape all take one way: TapeRequests puts them into the queue, from which the agent with the drives sorts
 * them into a TapeOrder. TapeRecalls has a TapeVisit read each cartridge, with the same batches and jobs.
 *
 * <p>A batch only takes files that are small, wholly offline and archived as they are, and the volume compares each
 * version. Whatever a batch leaves offline goes to a job, which alone orders restores and reports damage. A request
 * leaves the queue only when the contents are durable, or after its failure mark was set.
 */
@NullMarked
package org.scoutfs.archive.stage;

import org.jspecify.annotations.NullMarked;
