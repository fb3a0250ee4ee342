/**
 * Open files as the kernel names them, and the contents of those that programs may change through mappings.
 *
 * <p>{@link org.scoutfs.fuse.file.OpenFiles} finds the open file of a request.
 * {@link org.scoutfs.fuse.file.WritableFile} tells how writes, and what was stored into the kernel's pages beside them,
 * come together in one file; {@link org.scoutfs.fuse.file.DeferredWriteback} keeps what the kernel writes back while
 * the cluster can take nothing.
 *
 * <p><b>Locks</b>, held for memory accesses only and taken alone: {@code Handles} part, {@code WritableFiles},
 * {@code WritableFile}, {@code DeferredWriteback}.
 */
@NullMarked
package org.scoutfs.fuse.file;

import org.jspecify.annotations.NullMarked;
