package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;

/**
 * Copies pieces from the cartridges of a store into objects. It keeps the last cartridge in its drive. Not thread-safe.
 */
final class PieceSaver implements AutoCloseable {
    private final TapeData data;
    private final ObjectStorage storage;
    private final Function<Label, CartridgeTurns> loader;
    private @Nullable CartridgeTurns turns;

    PieceSaver(TapeData data, ObjectStorage storage, Function<Label, CartridgeTurns> loader) {
        this.data = data;
        this.storage = storage;
        this.loader = loader;
    }

    /** Writes the stored parts of some pieces into one object. */
    void save(List<TapePiece> pieces, String name) throws IOException {
        long bytes =
                pieces.stream().mapToLong(piece -> piece.member().storedBytes()).sum();
        try (ObjectStorage.Upload upload = storage.create(name, bytes)) {
            for (TapePiece piece : pieces) {
                turnsOf(piece.address()).read(piece, upload::write);
            }
            upload.finish();
        }
    }

    CartridgeTurns turnsOf(Address address) throws IOException {
        if (turns == null || turns.label().labelling() != address.labelling()) {
            close();
            CartridgeRecord record = data.cartridgeOf(address);
            if (record == null) {
                throw new IOException("the cartridge " + address.barcode() + " was repacked meanwhile");
            }
            turns = loader.apply(record.label());
        }
        return turns;
    }

    /** Frees the drive until the next piece is read. */
    @Override
    public void close() {
        if (turns != null) {
            turns.close();
        }
        turns = null;
    }
}
