package org.scoutfs.archive.tape;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.Layout;
import org.scoutfs.archive.store.MediumState;
import org.scoutfs.archive.store.ObjectBytes;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.archive.store.UnreadableObjectException;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.cartridge.Address;

/**
 * The layout of a store of store version 5, whose objects are on cartridges. Their tables of checksums can be read
 * without a drive. Thread-safe.
 */
public final class TapeLayout implements Layout {
    private final ObjectStorage storage;
    private final TapeData data;
    private final String location;
    private final long storeId;

    /**
     * Whether recalls ask the agent of the volume that owns the store to fetch their copies from tape, as in a drill.
     */
    private volatile boolean throughOwner;

    /** Takes the orders to read cartridges back, if this process has the drives. */
    private volatile Predicate<List<String>> readBack = _ -> false;

    private record Copy(List<TapePiece> pieces, TapeObject object) {}

    public TapeLayout(ObjectStorage storage, long storeId) {
        this.storage = storage;
        this.data = new TapeData(storage, storeId);
        this.location = storage.location();
        this.storeId = storeId;
    }

    TapeData data() {
        return data;
    }

    @Override
    public boolean needsDrives() {
        return true;
    }

    @Override
    public String hostWithDrives() throws IOException {
        return data.settings().host();
    }

    /**
     * Returns the state of the cartridges that hold a copy. Bypasses this process's cache, because another host may
     * have changed that state.
     */
    @Override
    public MediumState mediumState(CopyLocation location) throws IOException {
        Address origin = TapeObject.origin(location);
        return switch (origin == null ? CartridgeRecord.State.OPEN : new TapeData(storage, storeId).stateOf(origin)) {
            case OPEN, FULL -> MediumState.TRUSTED;
            case SUSPECT -> MediumState.SUSPECT;
            case DISABLED -> MediumState.DISABLED;
            case UNSEEN -> MediumState.UNSEEN;
            case LOST -> MediumState.LOST;
        };
    }

    @Override
    public String unreadMedia(long maxAgeSeconds, long nowSeconds) throws IOException {
        return UnreadCartridges.problem(data, maxAgeSeconds, nowSeconds);
    }

    @Override
    public ObjectBytes openEarlier(CopyLocation location) throws IOException {
        Address origin = TapeObject.origin(location);
        return open(location, origin == null ? TapeReader.NONE : new FetchedCopies(storage, origin, false));
    }

    @Override
    public void loadEarlier(CopyLocation place) throws IOException {
        if (!storage.isLocked(ArchiveStore.LOCK)) {
            throw new RejectedObjectException("it is on tape, and no agent of " + location + " runs: start it on "
                    + ShownText.of(hostWithDrives()) + ", which has the drives");
        }
        FetchedCopies.order(storage, Objects.requireNonNull(TapeObject.origin(place)));
    }

    @Override
    public void dropCaches() {
        data.clearCaches();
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

    private Copy find(CopyLocation location) throws IOException {
        return find(location, TapeReader.NONE);
    }

    private Copy find(CopyLocation place, TapeReader reader) throws IOException {
        Address origin = TapeObject.origin(place);
        if (origin == null) {
            throw new DamagedObjectException(
                    "the record of object " + place.name() + " names no cartridge of " + location);
        }
        List<TapePiece> pieces = data.pieces(origin);
        if (pieces.isEmpty()) {
            for (Address next = data.nextUnreadTarFile(origin); next != null; next = data.nextUnreadTarFile(origin)) {
                reader.readIndex(storeId, place, next);
            }
            pieces = data.pieces(origin);
        }
        if (pieces.isEmpty()) {
            data.clearCaches();
            pieces = data.pieces(origin);
        }
        if (pieces.isEmpty()) {
            requireAllSeen(place);
            throw new DamagedObjectException("object " + where(place)
                    + " is missing: the cartridge that has it now is lost (see 'scoutfs tape status'), or the"
                    + " store lacks its index, which 'scoutfs archive verify --cartridge' reads from the"
                    + " cartridge");
        }
        TapeObject object = TapeObject.of(pieces);
        if (!object.name().equals(place.name())) {
            throw new DamagedObjectException("object " + where(place) + " has different contents than its record says");
        }
        return new Copy(pieces, object);
    }

    /**
     * Throws if a rebuild has not read all cartridges yet. Until it has, a missing copy counts as unreadable, not as
     * damaged.
     */
    private void requireAllSeen(CopyLocation location) throws IOException {
        List<String> unseen = data.cartridges().all().stream()
                .filter(record -> record.state() == CartridgeRecord.State.UNSEEN)
                .map(CartridgeRecord::barcode)
                .limit(10)
                .toList();
        if (!unseen.isEmpty()) {
            throw new UnreadableObjectException(
                    where(location),
                    new IOException("it may be on a cartridge that the rebuild has not seen, such as "
                            + String.join(" ", unseen) + ": insert it and run 'scoutfs tape rebuild'"));
        }
    }

    private String where(CopyLocation place) {
        return location + "/" + place.in();
    }

    @Override
    public ObjectBytes open(CopyLocation location) throws IOException {
        Address origin = throughOwner ? TapeObject.origin(location) : null;
        return open(location, origin == null ? TapeReader.NONE : new FetchedCopies(storage, origin, true));
    }

    void readThroughOwner(boolean on) {
        throughOwner = on;
    }

    ObjectBytes open(CopyLocation location, TapeReader reader) throws IOException {
        Copy copy = find(location, reader);
        return new ObjectBytes() {
            @Override
            public String where() {
                return TapeLayout.this.where(location);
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
                        (piece, part, buffer) -> reader.read(storeId, location, copy.pieces.get(piece), part, buffer));
            }

            @Override
            public void requireLoaded() throws IOException {
                reader.requireLoaded(storeId, location, copy.pieces.getFirst());
            }

            @Override
            public void close() {
                // The caller owns the reader and closes it.
            }
        };
    }

    /**
     * Returns the size of a copy. The object name in the result is that of the index that lists the copy's first piece.
     */
    @Override
    public ObjectStorage.Info inspect(CopyLocation location) throws IOException {
        Copy copy = find(location);
        String index = TapeData.INDEX_PREFIX + copy.pieces.getFirst().address().tarFileName();
        return new ObjectStorage.Info(index, copy.object.bytes(), 0, true, "");
    }

    @Override
    public void requireTrusted(CopyLocation location) throws IOException {
        for (TapePiece piece : find(location).pieces) {
            CartridgeRecord cartridge = data.cartridgeOf(piece.address());
            if (cartridge == null || !cartridge.isTrusted()) {
                throw new RejectedObjectException(
                        "its copy is on the cartridge " + piece.address().barcode() + ": "
                                + (cartridge == null ? "it has no record" : cartridge.obstacles()));
            }
        }
    }

    @Override
    public List<String> notReadBack(CopyLocation location) throws IOException {
        List<String> barcodes = new ArrayList<>();
        for (TapePiece piece : find(location).pieces) {
            CartridgeRecord cartridge = data.cartridgeOf(piece.address());
            if (cartridge == null || cartridge.readFiles() < piece.address().fileNumber()) {
                barcodes.add(piece.address().barcode());
            }
        }
        return barcodes.stream().distinct().toList();
    }

    @Override
    public boolean orderReadBack(List<String> media) {
        return readBack.test(media);
    }

    void readBackWith(Predicate<List<String>> reader) {
        readBack = reader;
    }

    @Override
    public @Nullable CopyLocation search(long ino, long version) {
        return null;
    }
}
