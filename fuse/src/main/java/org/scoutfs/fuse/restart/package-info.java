/**
 * What lets a mount outlive its daemon (spec/fuse/restarts.md). A restart on purpose and one after a crash take the
 * same way: the daemon keeps notes in the ledger all the time, its process ends, and the next one reads them. On
 * purpose it only commits first.
 *
 * <ul>
 *   <li>{@link org.scoutfs.fuse.restart.Succession}: the steps of both daemons. Begin here.
 *   <li>{@code RecoveryRecords}: what the kernel has, in {@code LookupRecords} and {@code HandleRecords}.
 *   <li>{@code LostChanges}: whether a crash has lost a change, by {@code ChangeRecords}; and which sync reports a
 *       loss.
 *   <li>{@code Gate}, {@code HeldRevocations}: hold requests and revocations back meanwhile.
 *   <li>{@code LostLookups}, {@code RepeatedRequests}: what a daemon was just doing when it died.
 * </ul>
 *
 * <p><b>Invariant.</b> The notes never have less than the kernel: they are made before a reply, and taken out after the
 * request that ends them.
 *
 * <p><b>Locks</b>, held for memory accesses only, each alone or before that of its {@code Records}.
 */
@NullMarked
package org.scoutfs.fuse.restart;

import org.jspecify.annotations.NullMarked;
