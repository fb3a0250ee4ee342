package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** The contents of a file in parts of {@link ArchiveStore#PART_BYTES}, each of which is verified when it is read. */
public interface PartSource {
    /** Returns the size of the contents in bytes. */
    long size();

    /** Returns the number of parts, which is one more than the number of the last part. */
    long endPart();

    /**
     * Returns the first part at or after {@code part} that is not a hole, or {@link #endPart} if there is none. Parts
     * are counted from 0.
     */
    long nextStored(long part);

    /**
     * Announces that the caller will read the stored parts in order, up to but not including {@code endPart}, so that
     * they can be fetched ahead. The announcement is valid until the next one.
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
