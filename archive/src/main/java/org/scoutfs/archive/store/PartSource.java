package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** The contents of a file in parts of {@link ArchiveStore#PART_BYTES}, each of which is verified when it is read. */
public interface PartSource {
    /** Returns the bytes of the contents. */
    long size();

    /** Returns the number that would follow that of the last part. */
    long endPart();

    /** Returns the first part at or after one, counted from 0, that is no hole; {@link #endPart} if there is none. */
    long nextStored(long part);

    /**
     * Announces that the caller will go on from each part that it reads to the stored parts after it, up to an end
     * which is not among them. These are then fetched ahead. It holds until the next announcement.
     */
    default void expect(long endPart) {}

    /**
     * Reads a part into the beginning of a buffer.
     *
     * @return what was read, a slice of the buffer
     * @throws DamagedObjectException if it is not what was archived
     */
    MemorySegment readPart(long part, MemorySegment buffer) throws IOException;
}
