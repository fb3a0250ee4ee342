/**
 * How requests come from the kernel and replies go back: over {@code /dev/fuse} or, where the kernel offers it, over
 * one io_uring queue for each processor (spec/fuse/transport.md#the-device and
 * spec/fuse/transport.md#fuse-over-io_uring).
 *
 * <pre>
 *   Readers ─ ReaderPool ─ Reader ── Source: DeviceChannel   /dev/fuse
 *                            │               RingQueue.End   io_uring, with RingEntry, RingMemory, IoUring
 *                            │               ParkedSource    requests whose wait for offline data is over
 *                            └─ RequestHandler   executes the request of an Exchange, which goes out by its Port
 * </pre>
 *
 * <p><b>Waiting.</b> A few {@link org.scoutfs.fuse.transport.Reader} threads serve requests one at a time. One that is
 * about to wait is replaced by another ({@link org.scoutfs.fuse.transport.ReaderPool}), so a mount never stands still.
 * What it has in flight everybody may look at, without a lock: {@link org.scoutfs.fuse.transport.InFlight}. Its wait
 * ends early if the caller is killed or interrupted ({@link org.scoutfs.fuse.transport.Interrupts}), or is to ask again
 * ({@link org.scoutfs.fuse.transport.Waits}).
 *
 * <p><b>Offline data.</b> A READ, WRITE, SETATTR or OPEN that meets offline contents, or a write that waits for space,
 * leaves its reader and waits in {@link org.scoutfs.fuse.transport.ParkedRequests}, for days perhaps. It has changed
 * nothing and holds nothing here; in the kernel it may hold folios of the file (a READ for a page), which page
 * invalidation leaves out, or the file's mutex (WRITE, SETATTR). When its wait is over it is executed again from its
 * beginning.
 *
 * <p><b>Memory.</b> The entries of all queues share one limit: {@link org.scoutfs.fuse.transport.RingBudget}.
 *
 * <p><b>Locks</b>, each held for memory accesses only and taken alone: {@code ParkedRequests}, {@code ReaderPool},
 * {@code RingQueue}, {@code Waits}.
 */
@NullMarked
package org.scoutfs.fuse.transport;

import org.jspecify.annotations.NullMarked;
