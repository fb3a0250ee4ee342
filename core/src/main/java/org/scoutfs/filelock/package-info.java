/**
 * The locks that programs take with flock(2), fcntl(2) and {@code FileChannel.lock}, on floor 7. They have nothing to
 * do with the cluster locks of {@code org.scoutfs.lock}, which keep the contents coherent.
 *
 * <p>Source: spec/cluster/file-locks.md#file-locks.
 *
 * <ul>
 *   <li>{@link org.scoutfs.filelock.FileLocks}: what programs call, and the waiting.
 *   <li>{@code FileLockTable}: the files with locks or requests, and what becomes of a request. {@code LockedFile}: one
 *       of them. {@code HeldLocks}: their ranges, counted and noted for the next daemon.
 *   <li>{@link org.scoutfs.filelock.LockReport}: the list for {@code scoutfs locks}.
 *   <li>{@code LeaderSession}: the messages to and from the leader. {@code ReachWarnings}: what the log and
 *       {@code scoutfs status} say if locks do not hold everywhere.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A lock exists only on the mount of its program. So giving one up never waits.
 *   <li>A lock is taken only on the leader's GRANT, or on a file for which the leader has said ALONE and not probed
 *       since. So a mount whose leader does not know file locks refuses them, unless its locks are local.
 * </ul>
 *
 * <p>One mutex in {@code FileLocks} guards all of it. Nothing waits under it, and it comes before the locks of
 * {@code net}. There are no threads.
 */
@NullMarked
package org.scoutfs.filelock;

import org.jspecify.annotations.NullMarked;
