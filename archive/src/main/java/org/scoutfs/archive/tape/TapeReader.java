package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;

/** Reads the contents of tape stores. */
public interface TapeReader {
    /** A reader without any cartridge. Every read throws {@link OnTapeException}. */
    TapeReader NONE = new TapeReader() {
        @Override
        public void read(long store, CopyLocation location, TapePiece piece, Member.Part part, MemorySegment to)
                throws IOException {
            requireLoaded(store, location, piece);
        }

        @Override
        public void requireLoaded(long store, CopyLocation location, TapePiece piece) throws IOException {
            throw new OnTapeException(store, location, piece.address());
        }
    };

    /**
     * Fills a buffer with one part of a piece.
     *
     * @param store the id of the store
     * @throws OnTapeException if the piece is on another cartridge
     * @throws DamagedObjectException if the part on the cartridge is damaged or missing
     */
    void read(long store, CopyLocation location, TapePiece piece, Member.Part part, MemorySegment to)
            throws IOException;

    /**
     * Reads a tar file that a rebuild has not read yet, and saves its index in the store.
     *
     * @throws OnTapeException if the tar file is on another cartridge
     */
    default void readIndex(long store, CopyLocation location, Address tarFile) throws IOException {
        throw new OnTapeException(store, location, tarFile);
    }

    /**
     * Checks, without reading, that a piece is available.
     *
     * @throws OnTapeException if it is known not to be
     */
    default void requireLoaded(long store, CopyLocation location, TapePiece piece) throws IOException {}
}
