/**
 * Keeps the names and inodes of a volume as they were at many moments. They are written as they change, and can be
 * looked up one by one or read as a whole. The volume has one catalog, and each store has a copy of it.
 * {@link org.scoutfs.catalog} defines the records, and segments are the files that hold them.
 *
 * <pre>
 * catalog/histories/HISTORY/TIME-NUMBER-SEQ-ID   a state: a moment, and the segments that have its records, newest first
 * catalog/segments/ID                            a segment: the sorted records that have changed in some time
 * catalog/unfinished                             the segments of a complete state that is still being read (FirstState)
 * catalog/rebuild                                asks the agent for a state that builds on no other
 * expected/states, expected/latest-state         which states there should be (ExpectedStates)
 * </pre>
 *
 * <p>{@link org.scoutfs.archive.catalog.CatalogKeeper} writes the states into one store, and
 * {@link org.scoutfs.archive.catalog.CatalogCopier} copies them to the others and repairs them.
 * {@link org.scoutfs.archive.catalog.CatalogLookup} and {@link org.scoutfs.archive.catalog.PathHistory} read for users,
 * and {@link org.scoutfs.archive.catalog.StateWalk} reads for the upkeep, which alone removes states and segments.
 *
 * <h2>What holds at any moment</h2>
 *
 * <ol>
 *   <li>States and segments never change, and have the same names in all stores. So any copy can replace another. A
 *       purge writes new ones ({@link org.scoutfs.archive.catalog.CatalogRewriter}), and the old ones then do not
 *       count.
 *   <li>A state is whole: its segments were durable in the store before it was written, and stay while it is there.
 *   <li>Within a history, an inode number means one file, and the states have consecutive numbers. A number that no
 *       store has, and that prune has not dropped, is a lost state.
 *   <li>States do not depend on each other. Two agents that publish at once make two states with one number, each with
 *       all that its own agent has seen.
 *   <li>If several segments have a record with the same key, the newest segment counts. A merge combines the newest
 *       segments of a state into one, and publishes a new state with it.
 *   <li>An inode exists if an entry leads to it from inode 1. All others are left out when a state is read, and when
 *       the oldest segment is merged.
 *   <li>No record is used before its checksum was verified.
 * </ol>
 *
 * <p>Prune removes states before their segments. After publishing a state, an agent checks whether its base state and
 * its new segment still exist. If not, the new state is withdrawn.
 *
 * <p>The catalogs that stores once wrote for themselves appear as histories with the id of their store. Only these have
 * thinned states, whose first segment has the inodes that have ended with them.
 *
 * <h2>A state</h2>
 *
 * <pre>
 * scoutfs-catalog-state 1
 * catalog/histories/HISTORY/TIME-NUMBER-SEQ-ID   its own name
 * 00f1e2d3c4b5a697 52311 1250 312400             id, bytes, records, bytes without compression; a line for each segment
 * crc32c 0a1b2c3d                                of all lines before
 * </pre>
 *
 * <h2>The index of removals</h2>
 *
 * <p>{@link org.scoutfs.archive.catalog.RemovalIndex} has records of the kind {@code VOLUME} and the inode 0. Each
 * value begins with the seq of a state, as 8 big-endian bytes.
 *
 * <pre>
 * part 2                  the first state that the index covers, then 8 bytes of the SHA-256 of the super block's record.
 *                         With another super block, the index has not followed this state, and does not count
 * part 2^61 + directory   the last state after which this directory, or one below it, has lost a name
 * part 2^62 + hash        the last state in which a directory had a name that it has lost. The hash is 62 bits of the SHA-256
 *                         of the directory's number and the name. The empty name stands for all, and /INO for a subdirectory
 * </pre>
 *
 * <p>A merge of all segments drops the records that are older than all states.
 *
 * <h2>Memory</h2>
 *
 * <p>Changes are sorted in 32 MiB; beyond that in temporary files that take about what the segment will. The set of
 * existing inodes takes up to a bit for each assigned inode number ({@link org.scoutfs.archive.catalog.InodeSet}): 128
 * KiB for a million files, 128 MiB for a billion, and up to as much again for directories that are still to be read.
 *
 * <h2>Segments</h2>
 *
 * <p>Sorted data that may not fit into memory. A segment is an immutable, compressed file of sorted records with an
 * index. The catalog and the table of a store are made of segments.
 *
 * <pre>
 * blocks    {@link org.scoutfs.archive.catalog.PackedBlock}: records of up to 128 KiB, compressed. When there are enough of a level, a block of
 *           the level above follows that has the first key, the offset and the length of each. The last block is the root
 * trailer   {@link org.scoutfs.archive.catalog.SegmentTrailer}: where the root is, and the version of the format
 * </pre>
 *
 * <p>The last 64 KiB are read first. They have the root, so a key in a segment of up to a million inodes costs one more
 * read, in larger ones two. Reading a whole segment fetches up to 4 MiB at once.
 */
@NullMarked
package org.scoutfs.archive.catalog;

import org.jspecify.annotations.NullMarked;
