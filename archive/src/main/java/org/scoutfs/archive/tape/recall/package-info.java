/**
 * Recalls from tape. {@code TapeOrder} is the lane of the tape stores in the queue of recalls: it sorts the requested
 * files by cartridge. {@code TapeRecalls} has a {@code TapeVisit} read each cartridge, with the batches and jobs of all
 * staging.
 */
@NullMarked
package org.scoutfs.archive.tape.recall;

import org.jspecify.annotations.NullMarked;
