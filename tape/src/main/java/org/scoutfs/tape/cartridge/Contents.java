package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** The bytes of a {@link SourceFile}. An IOException makes the member void; it does not harm the archive. */
public interface Contents {
    /**
     * Reads as {@code pread} does.
     *
     * @param into valid during the call only
     * @return how many bytes; 0 or less at the end of the file
     */
    int read(long offset, MemorySegment into) throws IOException;

    /** Throws unless the file still is the version that was described. Called after each piece was read. */
    void checkUnchanged() throws IOException;

    /** As {@code SEEK_DATA}: the first byte from {@code offset} on that is in no hole; the size or more if none is. */
    default long nextData(long offset) throws IOException {
        return offset;
    }

    /** Whether to compute the plain sum. It hashes holes as zeros, about a second for each GiB. */
    default boolean wantsPlainSum() {
        return true;
    }
}
