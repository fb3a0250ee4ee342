/**
 * One archive store: the contents of a volume's files, in a directory of any mounted file system or in a bucket
 * ({@link org.scoutfs.archive.storage}). The package {@link org.scoutfs.archive.pool} handles all stores of a volume
 * together.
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
 * visible when it is complete and durable. It ends with a table that holds the digest of each part, and the digest of
 * that table is its name. So any part can be verified without reading the others, and the name identifies the contents.
 * With {@code PackedLayout}, the record of a file says where its object is. The contents come first in an object, so
 * {@code tail -c +$((OFFSET + 1)) PACK | head -c SIZE} restores a file without this program. This does not work for
 * objects that leave out the holes of their files.
 */
@NullMarked
package org.scoutfs.archive.store;

import org.jspecify.annotations.NullMarked;
