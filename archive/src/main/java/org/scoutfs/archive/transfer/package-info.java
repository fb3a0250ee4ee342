/**
 * Keeps several transfers to and from stores in flight, for all kinds of storage and all jobs
 * (docs/dev/decisions/0055-transfers-in-flight.md).
 *
 * <p>Each store has a {@link org.scoutfs.archive.transfer.StoreLink} for each direction. A link hands out slots. A slot
 * is the right to run one transfer, of a file or of a part, and reserves memory for it. The link's {@code Depth} finds
 * out how many slots help, and its {@code RateLimit} limits the bytes per second. One
 * {@link org.scoutfs.archive.transfer.MemoryBudget} limits the memory of all links.
 *
 * <p><b>Invariant.</b> No job needs a slot that another job has. A thread that gets no slot does its transfer itself.
 * Only a copy into a store waits for a slot, and only for other copies into that store. So a store that hangs stops no
 * other store, whatever memory it holds.
 *
 * <p><b>Lock order.</b> First a link, then the budget. No lock is held during a transfer.
 */
@NullMarked
package org.scoutfs.archive.transfer;

import org.jspecify.annotations.NullMarked;
