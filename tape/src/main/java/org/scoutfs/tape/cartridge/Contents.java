package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/** Supplies the bytes of a {@link SourceFile}. An IOException makes the member void, but does not harm the tar file. */
public interface Contents {
    /**
     * Reads bytes at an offset, like {@code pread}.
     *
     * @param into valid during the call only
     * @return the number of bytes read; 0 or less at the end of the file
     */
    int read(long offset, MemorySegment into) throws IOException;

    /** Throws unless the file still has the data version that was described. Called after each piece is read. */
    void checkUnchanged() throws IOException;

    /**
     * Returns the first offset at or after {@code offset} that is not in a hole, like {@code SEEK_DATA}. Returns the
     * file size or more if there is none.
     */
    default long nextData(long offset) throws IOException {
        return offset;
    }

    /**
     * Returns whether to compute the plain SHA-256 of the whole file. That hashes holes as zeros, at about a second for
     * each GiB.
     */
    default boolean wantsPlainSum() {
        return true;
    }
}
