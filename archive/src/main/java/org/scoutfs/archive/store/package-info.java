/**
 * One archive store: the contents of a volume's files, in a directory of any mounted file system or in a bucket
 * ({@link org.scoutfs.archive.storage}). The stores of a volume together are in {@link org.scoutfs.archive.stores}.
 *
 * <p>docs/dev/archive-store.md lists its objects. {@link org.scoutfs.archive.store.ArchiveStore} is the entrance. How
 * contents are arranged is behind {@code Layout}: {@code FileLayout} for versions 1 and 2, {@code PackedLayout} for
 * version 3, for version 4, which new stores have, and for version 6. The layout of version 5, on tape, comes from a
 * {@code LayoutKind} that is found as a service.
 *
 * <p>A store has the contents and names of all users' files. In a directory it is for its owner alone
 * ({@code StoreAccess}).
 *
 * <p>An object never changes; a repair only gives a damaged one its bytes back. It is there when it is complete and
 * durable. The digest of the table behind its contents is its name, and the table holds the digest of each part: so any
 * part is verified without reading the others, and the name tells which contents these are. From version 3 on the
 * record of a file says where its object is. Contents come first: {@code tail -c +$((OFFSET + 1)) PACK | head -c SIZE}
 * restores a file without this program. That does not work for objects that leave out the holes of their files.
 */
@NullMarked
package org.scoutfs.archive.store;

import org.jspecify.annotations.NullMarked;
