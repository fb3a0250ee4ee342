/**
 * The archive stores, each with the contents of a volume's files, in a directory of any mounted file system or in a
 * bucket ({@link org.scoutfs.archive.backend}). A {@code StoreSet} handles all stores of a volume together.
 *
 * <p>docs/dev/archive-store.md lists the objects of a store. Callers start at
 * {@link org.scoutfs.archive.store.ArchiveStore}. A {@code Layout} decides how contents are arranged:
 * {@code PackedLayout} in directories and buckets. The layout of tape comes from a {@code LayoutKind}, which is loaded
 * as a service.
 *
 * <p>A store has the contents and names of all users' files, so only its owner may access a store in a directory
 * ({@code StoreAccess}).
 *
 * <p>An object never changes; a repair writes the contents anew, and gives them a row in the table. An object becomes
 * visible when it is complete and durable. It ends with an {@code ObjectTable} that holds the digest of each part, and
 * the digest of that table is its name. So any part can be verified without reading the others, and the name identifies
 * the contents. With {@code PackedLayout}, the record of a file says where its object is. The contents come first in an
 * object, so {@code tail -c +$((OFFSET + 1)) PACK | head -c SIZE} restores a file without this program. This does not
 * work for objects that leave out the holes of their files.
 *
 * <h2>All stores of a volume</h2>
 *
 * <p>{@link org.scoutfs.archive.store.ArchiveSettings} is the volume's list of its stores. A
 * {@link org.scoutfs.archive.store.StoreSet} holds them open and knows which of them answer. Its {@code StoreHealth}
 * for each store also runs the calls that may hang.
 *
 * <p>There is one reader. A {@link org.scoutfs.archive.store.BatchReader} takes files with their copies, and gives the
 * contents or a failure for each. It reads each file with a {@link org.scoutfs.archive.store.CopyReader}, which asks
 * the stores and verifies their answers. A small file is a file of one part, whose request its
 * {@link org.scoutfs.archive.store.Neighbours} share.
 *
 * <p>A store may hang for ever, as a directory on a lost file server does. A thread that works for one store may call
 * it directly. A thread that works for several stores calls them through the set, which runs the call on another thread
 * and stops waiting after a timeout. Only reads are abandoned in this way, because a late write could replace a newer
 * one.
 *
 * <h2>What the volume notes</h2>
 *
 * <p>A volume notes in hidden attributes where the copies of each file are ({@code ArchiveRecord}), which copies are
 * damaged ({@code DamagedCopies}), which history a store follows ({@code History}), and which stores the volume may use
 * ({@code Ownership}). The package also checks files and stores against the records.
 */
@NullMarked
package org.scoutfs.archive.store;

import org.jspecify.annotations.NullMarked;
