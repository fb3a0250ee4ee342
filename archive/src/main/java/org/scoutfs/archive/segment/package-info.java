/**
 * Sorted data that may not fit into memory. A segment is an immutable, compressed file of sorted records with an index.
 * The catalog and the table of a store are made of segments.
 *
 * <pre>
 * blocks    {@link org.scoutfs.archive.segment.PackedBlock}: records of up to 128 KiB, compressed. When there are enough of a level, a block of
 *           the level above follows that has the first key, the offset and the length of each. The last block is the root
 * trailer   {@link org.scoutfs.archive.segment.SegmentTrailer}: where the root is, and the version of the format
 * </pre>
 *
 * <p>The last 64 KiB are read first. They have the root, so a key in a segment of up to a million inodes costs one more
 * read, in larger ones two. Reading a whole segment fetches up to 4 MiB at once.
 */
@NullMarked
package org.scoutfs.archive.segment;

import org.jspecify.annotations.NullMarked;
