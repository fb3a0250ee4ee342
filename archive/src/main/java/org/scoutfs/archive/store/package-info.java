/**
 * An archive store: the contents of a volume's files, in a directory of any mounted file system or in a bucket
 * ({@link org.scoutfs.archive.storage}).
 *
 * <pre>
 * store                    the mark: version and id of this store, and the volume it belongs to; without it nothing is touched
 * position                 how far the change index was followed
 * lock                     held, while it runs, by the one agent that archives and releases
 * status/IDENT             what the agent on the mount IDENT last said of itself
 * tmp/                     in directories: what is being written; the next agent removes what a killed one leaves
 *
 * version 1 and 2, directories only:
 * objects/HHH/LLL/INO.VERSION.DIGEST    contents of one file at one data version; a folder holds inodes of one group of 1024
 *
 * version 3:
 * packs/TIME/TIME-PROCESS.N             many small files ({@link org.scoutfs.archive.store.PackIndex})
 * objects/HHH/LLL/INO.VERSION.SIZE.MTIME   one large file
 * uses/IDENT                            when files came back to the mount IDENT ({@link org.scoutfs.archive.store.RecentUses})
 * </pre>
 *
 * <p>A store has the contents and names of all users' files. In a directory it is for its owner alone
 * ({@code StoreAccess}).
 *
 * <p>An object never changes. It is there when it is complete and durable. The digest of the table behind its contents
 * is its name, and the table holds the digest of each part: so any part is verified without reading the others, and the
 * name tells which contents these are. In version 3 the record of a file says where its object is. Contents come first:
 * {@code tail -c +OFFSET PACK | head -c SIZE} restores a file without this program. Only files with large holes are an
 * exception: their objects leave the holes out.
 */
@NullMarked
package org.scoutfs.archive.store;

import org.jspecify.annotations.NullMarked;
