package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RejectedObjectException;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.tape.cartridge.Address;

/** The objects of a store of version 5, which are on cartridges. Their tables need no drive. All threads. */
final class TapeLayout implements Layout {
    private final TapeData data;
    private final String location;
    private final long storeId;

    private record Copy(List<TapePiece> pieces, TapeObject object) {}

    TapeLayout(TapeData data, String location, long storeId) {
        this.data = data;
        this.location = location;
        this.storeId = storeId;
    }

    @Override
    public String recordName() {
        return ArchiveStore.RECORD + "." + data.store();
    }

    @Override
    public ObjectWriter write(FileVersion file) throws IOException {
        throw new RejectedObjectException(location
                + " is a tape store, which only its agent writes; 'scoutfs tape repack' replaces damaged copies");
    }

    private Copy find(Place place) throws IOException {
        Address origin = TapeObject.origin(place);
        if (origin == null) {
            throw new DamagedObjectException(
                    "the record of object " + place.name() + " names no cartridge of " + location);
        }
        List<TapePiece> pieces = data.pieces(origin);
        if (pieces.isEmpty()) {
            data.forget();
            pieces = data.pieces(origin);
        }
        if (pieces.isEmpty()) {
            requireAllSeen(place);
            throw new DamagedObjectException("object " + where(place) + " is missing: a cartridge with it is lost, or"
                    + " the store lacks its index, which 'scoutfs tape verify' reads from the cartridge");
        }
        TapeObject object =
                new TapeObject(pieces.stream().map(TapePiece::member).toList());
        if (!object.name().equals(place.name())) {
            throw new DamagedObjectException("object " + where(place) + " has other contents than its record names");
        }
        return new Copy(pieces, object);
    }

    /** Until then no copy counts as damaged. */
    private void requireAllSeen(Place place) throws IOException {
        List<String> unseen = data.cartridges().all().stream()
                .filter(record -> record.state() == CartridgeRecord.State.UNSEEN)
                .map(CartridgeRecord::barcode)
                .limit(10)
                .toList();
        if (!unseen.isEmpty()) {
            throw new UnreadableObjectException(
                    where(place),
                    new IOException("it may be on a cartridge that the rebuild has not seen, such as "
                            + String.join(" ", unseen) + ": insert it and run 'scoutfs tape rebuild'"));
        }
    }

    private String where(Place place) {
        return location + "/" + place.in();
    }

    @Override
    public ObjectBytes open(Place place) throws IOException {
        return open(place, TapeReader.NONE);
    }

    ObjectBytes open(Place place, TapeReader reader) throws IOException {
        Copy copy = find(place);
        return new ObjectBytes() {
            @Override
            public String where() {
                return TapeLayout.this.where(place);
            }

            @Override
            public long size() {
                return copy.object.bytes();
            }

            @Override
            public boolean read(ByteBuffer to, long position) throws IOException {
                return copy.object.read(
                        to,
                        position,
                        (piece, part, buffer) -> reader.read(storeId, place, copy.pieces.get(piece), part, buffer));
            }

            @Override
            public void close() {
                // the reader is the caller's
            }
        };
    }

    /** The index that has the first piece. */
    @Override
    public ObjectStorage.Info inspect(Place place) throws IOException {
        Copy copy = find(place);
        String index = TapeData.ARCHIVES + copy.pieces.getFirst().address().archive();
        return new ObjectStorage.Info(index, copy.object.bytes(), 0, true, "");
    }

    @Override
    public void requireTrusted(Place place) throws IOException {
        for (TapePiece piece : find(place).pieces) {
            CartridgeRecord cartridge = data.cartridgeOf(piece.address());
            if (cartridge == null || !cartridge.isTrusted()) {
                boolean unseen = cartridge != null && cartridge.state() == CartridgeRecord.State.UNSEEN;
                throw new RejectedObjectException(
                        "its copy is on the cartridge " + piece.address().barcode()
                                + (unseen
                                        ? ", which the rebuild has not read to its end: run 'scoutfs tape rebuild'"
                                        : ", which has had read errors: use 'scoutfs tape verify' or 'scoutfs tape"
                                                + " repack'"));
            }
        }
    }

    @Override
    public @Nullable Place search(long ino, long version) {
        return null;
    }
}
