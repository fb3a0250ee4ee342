/**
 * Lets the agents of other hosts move data for a process that has more files than it can work on
 * (docs/dev/archive-store.md#movers). Such an agent is a <i>mover</i>.
 *
 * <p>A job keeps its waiting files in a {@link org.scoutfs.archive.movers.SharedQueue}. The queue's {@code Dispatcher}
 * writes batches of these files into marks of the volume, and the {@link org.scoutfs.archive.movers.Mover} of another
 * agent replies in a mark on the same file.
 *
 * <p><b>Invariant.</b> No result depends on a mover. Each file comes back to its job, which does the remaining work
 * itself and reports any failure. A mover may keep working after its batch was taken back, so a job is shared only if
 * two processes can safely do it for one file at the same time.
 *
 * <p><b>Lock order.</b> {@code Backlog} has the only lock, and calls no other code while it holds it.
 */
@NullMarked
package org.scoutfs.archive.movers;

import org.jspecify.annotations.NullMarked;
