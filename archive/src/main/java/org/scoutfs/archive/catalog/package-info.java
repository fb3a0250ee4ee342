/**
 * Keeps the names and inodes of a volume in a store, as they were at many moments. They are written as they change, and
 * can be looked up one by one or read as a whole. {@link org.scoutfs.catalog} defines the catalog records;
 * {@link org.scoutfs.archive.storage.ObjectStorage} keeps the objects.
 *
 * <pre>
 * catalog/states/TIME-NUMBER-SEQ-ID     a state: a moment, and the segments that together have all records of it, newest first
 * catalog/ended/TIME-NUMBER-SEQ-ID      a thinned state: its first segment has the inodes whose names have ended with it
 * catalog/segments/ID                   a segment: sorted records, those that have changed in some time; never written again
 * catalog/unfinished                    the segments of a complete state that is still being read (FirstState)
 * </pre>
 *
 * <h2>What holds at any moment</h2>
 *
 * <ol>
 *   <li>A state is whole: its segments were durable before it was written, and stay while it is there.
 *   <li>States do not depend on each other. Two agents that publish at once make two states, each with all that its own
 *       agent has seen.
 *   <li>If several segments have a record with the same key, the newest segment counts. A merge combines the newest
 *       segments of a state into one, and publishes a new state with it.
 *   <li>An inode exists if an entry leads to it from inode 1. All others are left out when a state is read, and when
 *       the oldest segment is merged.
 *   <li>No record is used before its checksum was verified.
 * </ol>
 *
 * <p>{@link org.scoutfs.archive.catalog.CatalogPruner} removes states first, lists the remaining ones again, and then
 * removes the segments that none of them refers to and that are older than a day. After publishing a state, an agent
 * checks whether its base state still exists. If it does, prune will see the new state; if not, the new state is
 * withdrawn. Prune removes the segments of a killed agent in the same way.
 *
 * <h2>A state</h2>
 *
 * <pre>
 * scoutfs-catalog-state 1
 * catalog/states/001798000000-0000002a-00000000000003e8-00f1e2d3c4b5a697     its own name: Unix time, number, seq and id
 * 00f1e2d3c4b5a697 52311 1250 312400                                         id, bytes, records, bytes without compression; a line for each segment
 * crc32c 0a1b2c3d                                                            of all lines before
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
 */
@NullMarked
package org.scoutfs.archive.catalog;

import org.jspecify.annotations.NullMarked;
