/**
 * The roster of a volume: which agents live, what each sees of the stores, and which one has each role
 * (docs/dev/archive-store.md#the-roster). It is kept in marks of the root directory, which all hosts share.
 *
 * <p>Each agent writes its own {@link org.scoutfs.archive.hosts.AgentEntry} through its
 * {@link org.scoutfs.archive.hosts.Membership}. {@link org.scoutfs.archive.hosts.Stamps} proves that a process sees the
 * same store as all others.
 *
 * <p><b>Invariants.</b> An agent has a role only after it has written its claim, and has then read no other claim. The
 * volume names a stamp only after the store has it.
 *
 * <h2>Movers</h2>
 *
 * <p>Lets the agents of other hosts move data for a process that has more files than it can work on
 * (docs/dev/archive-store.md#movers). Such an agent is a <i>mover</i>.
 *
 * <p>A job keeps its waiting files in a {@link org.scoutfs.archive.hosts.SharedQueue}. The queue's {@code Dispatcher}
 * writes batches of these files into marks of the volume, and the {@link org.scoutfs.archive.hosts.Mover} of another
 * agent replies in a mark on the same file.
 *
 * <p><b>Invariant.</b> No result depends on a mover. Each file comes back to its job, which does the remaining work
 * itself and reports any failure. A mover may keep working after its batch was taken back, so a job is shared only if
 * two processes can safely do it for one file at the same time.
 *
 * <p><b>Lock order.</b> {@code Backlog} has the only lock, and calls no other code while it holds it.
 */
@NullMarked
package org.scoutfs.archive.hosts;

import org.jspecify.annotations.NullMarked;
