package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.tape.cartridge.Member;

/** Reads the contents of tape stores. */
public interface TapeReader {
    /** Has no cartridge. */
    TapeReader NONE = (store, place, piece, _, _) -> {
        throw new OnTapeException(store, place, piece.address());
    };

    /**
     * Fills a buffer with one part of a piece.
     *
     * @param store its id
     * @throws OnTapeException if the piece is on another cartridge
     * @throws DamagedObjectException if the cartridge does not have these bytes
     */
    void read(long store, Place place, TapePiece piece, Member.Part part, MemorySegment to) throws IOException;

    /** Whether it has a cartridge of the store with this id. */
    default boolean reads(long store) {
        return false;
    }
}
