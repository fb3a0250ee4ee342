/**
 * What the kernel keeps of the file system, and how it is taken back when a cluster lock goes to another mount
 * (spec/fuse/coherence.md).
 *
 * <ul>
 *   <li>{@link org.scoutfs.fuse.cache.KernelCache}: a revocation, from top to bottom. Begin here.
 *   <li>{@link org.scoutfs.fuse.cache.KernelGroup}: what the kernel has under one cluster lock, and whether it may get
 *       more.
 *   <li>{@link org.scoutfs.fuse.cache.Grants}: the timeouts of replies. Attributes and pages are kept until they are
 *       taken back ({@code InodeDropper}, {@code PageDropper}). Names expire by themselves ({@code NameLeases}),
 *       counted from when their callers have applied them ({@code PendingReplies}).
 *   <li>{@link org.scoutfs.fuse.cache.FileSizes}: the kernel knows a size before it gets what lies behind the old one.
 *   <li>{@link org.scoutfs.fuse.cache.DirectoryNodes}: directories that another mount has moved.
 *   <li>{@link org.scoutfs.fuse.cache.MappedPages}: pages that this mount takes back for itself.
 * </ul>
 *
 * <p><b>Invariants</b>, held by assertions: a group passes its states in order; its notes are taken only while it does
 * not give; an inode has flags only while it has lookups; what has a timeout is given inside a window.
 *
 * <p><b>Locks</b>, held for memory accesses only, in this order: a reply of {@code PendingReplies}, a stripe of
 * {@code KernelGroups}, a {@code KernelGroup}. Those of {@code DirectoryNodes} and {@code SyscallRetries} are taken
 * alone.
 */
@NullMarked
package org.scoutfs.fuse.cache;

import org.jspecify.annotations.NullMarked;
