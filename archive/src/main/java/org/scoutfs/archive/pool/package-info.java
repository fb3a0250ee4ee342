/**
 * The pool: all stores of one volume, taken together.
 *
 * <p>{@link org.scoutfs.archive.pool.ArchiveSettings} is the volume's list of its stores. A
 * {@link org.scoutfs.archive.pool.StoreSet} holds them open and knows which of them answer. It is the only way to
 * choose a catalog ({@link org.scoutfs.archive.pool.Catalogs}), or to read contents.
 *
 * <p>There is one reader. A {@link org.scoutfs.archive.pool.BatchReader} takes files with their copies, and gives the
 * contents or a failure for each. It reads each file with a {@link org.scoutfs.archive.pool.CopyReader}, which asks the
 * stores and verifies their answers. A small file is a file of one part, whose request its
 * {@link org.scoutfs.archive.pool.Neighbours} share.
 *
 * <p>A store may hang for ever, as a directory on a lost file server does. A thread that works for one store may call
 * it directly. A thread that works for several stores calls them through the set, which runs the call on another thread
 * and stops waiting after a timeout. Only reads are abandoned in this way, because a late write could replace a newer
 * one.
 */
@NullMarked
package org.scoutfs.archive.pool;

import org.jspecify.annotations.NullMarked;
