/**
 * Transactions of one mount, on floor 8 (spec/engine/transactions.md#client-transactions): everything that all tasks of
 * a mount change between two commits becomes visible to the cluster at once, or never.
 *
 * <ul>
 *   <li>{@link org.scoutfs.trans.Transactions}: entering and leaving the open transaction; when a commit must come
 *       first.
 *   <li>{@link org.scoutfs.trans.CommitPhases}: how far a commit is, and waiting for it.
 *   <li>{@link org.scoutfs.trans.GroupCommit}: group commit: many callers of fsync share one commit.
 *   <li>{@link org.scoutfs.trans.QuietCommit}: a commit soon after the last change.
 *   <li>{@link org.scoutfs.trans.CommitLoop}: the thread that commits, in the order of
 *       spec/engine/transactions.md#order-of-a-commit, until it succeeds.
 *   <li>{@link org.scoutfs.trans.LogTreeWriter}: the mount's log tree, block lists, bloom block, srch file and data
 *       space in the open transaction.
 *   <li>{@link org.scoutfs.trans.TouchedLeaves}: how many blocks the commit will take, so that it is made in time and
 *       not too often.
 *   <li>{@link org.scoutfs.trans.DirtyItems}, {@link org.scoutfs.trans.DirtyData}: what the floors above contribute to
 *       a commit.
 * </ul>
 *
 * <h2>A commit</h2>
 *
 * <pre>
 *   phase       holders   the commit thread
 *   AHEAD       in        inserts dirty items into the log tree and writes its blocks, a few times over, if there are many
 *   EXCLUSIVE   out       inserts the rest, writes the rest, sends the commit; then all that was dirty counts as clean.
 *                         If the kernel module leads, it flushes the metadata device once more
 *   STABLE      out       opens the next transaction, unless the server did with the commit; fsync and whoever gives up a lock go on, sync
 *                         waits for the end
 *   OPEN        in        cleans up in the item cache, waits
 * </pre>
 *
 * What is written ahead is written to blocks of the open transaction. Nothing refers to them before the commit, so one
 * that changes again is written again in its place, and takes no further number; a crash leaves the state of the last
 * commit.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>From the moment the last holder has left until the next transaction is open nothing is dirtied.
 *   <li>Blocks and data are stable before the commit is sent; items become clean after it was answered.
 *   <li>The end of a commit and the admission of holders to the next transaction are one step: a commit that is seen
 *       under way includes everything its observer could have done before.
 *   <li>An item is inserted again if it changed after it was inserted. Deltas add up, so they are inserted once, when
 *       nobody holds; if that fails half-way it is gone on with, and deltas that are in the tree already are left out.
 *   <li>The item tree and its writer belong to the commit thread, in all phases.
 * </ul>
 *
 * <h2>Locks</h2>
 *
 * Cluster locks are taken before a hold, never under it. A hold comes before all local mutexes of items and data.
 * Inside: the monitors of {@code LogTreeWriter} (bloom; srch) and of {@code DataAllocator}, none inside another, then
 * that of the {@code ListAllocator}, then those of the block cache. The lock of {@code CommitPhases} is a leaf: nothing
 * is called under it but {@code Transactions}' atomics, the clock, and what a {@link org.scoutfs.host.CallerThread}
 * does before and after a wait. The lock of {@code QuietCommit} comes before it.
 */
@NullMarked
package org.scoutfs.trans;

import org.jspecify.annotations.NullMarked;
