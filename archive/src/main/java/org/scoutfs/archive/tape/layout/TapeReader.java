package org.scoutfs.archive.tape.layout;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;

/** Reads the contents of tape stores. */
public interface TapeReader {
    /** Has no cartridge. */
    TapeReader NONE = new TapeReader() {
        @Override
        public void read(long store, CopyLocation place, TapePiece piece, Member.Part part, MemorySegment to)
                throws IOException {
            requireLoaded(store, place, piece);
        }

        @Override
        public void requireLoaded(long store, CopyLocation place, TapePiece piece) throws IOException {
            throw new OnTapeException(store, place, piece.address());
        }
    };

    /**
     * Fills a buffer with one part of a piece.
     *
     * @param store its id
     * @throws OnTapeException if the piece is on another cartridge
     * @throws DamagedObjectException if the cartridge does not have these bytes
     */
    void read(long store, CopyLocation place, TapePiece piece, Member.Part part, MemorySegment to) throws IOException;

    /**
     * Gives the store the index of an archive that a rebuild has not read.
     *
     * @throws OnTapeException if that is on another cartridge
     */
    default void readIndex(long store, CopyLocation place, Address archive) throws IOException {
        throw new OnTapeException(store, place, archive);
    }

    /** @throws OnTapeException if it is known without a read that a piece cannot be had */
    default void requireLoaded(long store, CopyLocation place, TapePiece piece) throws IOException {}
}
