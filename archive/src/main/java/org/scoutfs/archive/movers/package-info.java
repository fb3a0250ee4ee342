/**
 * Lets the agents of other hosts move data for a process that has more files than it can work on
 * (docs/dev/archive-store.md#movers). Such an agent is a <i>mover</i>.
 *
 * <p>A job keeps its waiting files in a {@link org.scoutfs.archive.movers.SharedQueue}. The queue's {@code Dispatcher}
 * writes batches of them into marks of the volume, and the {@link org.scoutfs.archive.movers.Mover} of an agent replies
 * in a mark beside these.
 *
 * <p><b>Invariant.</b> No result depends on a mover. Each file comes back to its job, which does whatever is left
 * itself and reports what is wrong. A mover may go on after its batch was taken back, so a job is shared only if two
 * processes can do it for one file at the same time.
 *
 * <p><b>Lock order.</b> A {@code Backlog} has the only lock, and calls nothing with it.
 */
@NullMarked
package org.scoutfs.archive.movers;

import org.jspecify.annotations.NullMarked;
