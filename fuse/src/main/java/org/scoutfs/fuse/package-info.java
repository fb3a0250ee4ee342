/**
 * The kernel's door: a {@link org.scoutfs.vfs.Vfs} mounted on a directory of this machine, over FUSE, spoken directly
 * (spec/fuse). Here stands what a program uses to mount; each of the packages below holds one idea and imports only
 * from those under it:
 *
 * <pre>
 *   fuse        {@link org.scoutfs.fuse.FuseMount}; {@code FuseParts} builds the parts and takes them down in reverse
 *   restart     what lets a mount outlive its daemon
 *   operation   each request, translated to the file system and back
 *   cache       what the kernel was given to keep, and how it is taken back when a cluster lock goes
 *   notify      the threads that send notifications
 *   file        open files, and what is stored into them through mappings
 *   mount       mount(2), the mount table, who uses a mount
 *   transport   how requests come and replies go; who waits, and how a wait ends early
 *   caller      the thread that sent a request: rights, state, memory
 *   protocol    the bytes of requests, replies and notifications
 *   ioctl       the structures of ScoutFS's ioctls
 * </pre>
 *
 * <p><b>The way of a request.</b> A {@link org.scoutfs.fuse.transport.Reader} receives it and hands it to the
 * {@link org.scoutfs.fuse.operation.Dispatcher}, which executes it on {@link org.scoutfs.vfs.Vfs} and answers, all on
 * one thread.
 *
 * <p><b>Rules.</b> Nothing here touches the mount itself. A notification is never sent from a reader, nor under a lock.
 * No reply carries an errno outside 0..511, and each request that wants an answer gets one.
 */
@NullMarked
package org.scoutfs.fuse;

import org.jspecify.annotations.NullMarked;
