/**
 * Recalls from tape. {@code TapeOrder} is the lane for tape stores in the queue of recalls, and sorts the requested
 * files by cartridge. {@code TapeRecalls} starts a {@code TapeVisit} to read each cartridge, which uses the same
 * batches and jobs as all other staging.
 */
@NullMarked
package org.scoutfs.archive.tape.recall;

import org.jspecify.annotations.NullMarked;
