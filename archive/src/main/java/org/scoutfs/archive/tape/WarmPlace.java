package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.PlaceInUseException;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;

/** A place that is, or is to become, the warm place of a tape store. */
public final class WarmPlace {
    /** The time after the start of a tar file within which its files get their records in the volume. */
    private static final long RECORDING_SECONDS = 3600;

    /** The object that holds the store's id during a rebuild. It is written first, and the store's header last. */
    private static final String BEGUN = "tape/rebuild/store";

    final ObjectStorage storage;
    final TapeData data;
    private final long id;

    /** The cartridges that may hold files which the latest state lacks, according to the newest copy of the catalog. */
    List<String> recent = List.of();

    private WarmPlace(ObjectStorage storage, long id, TapeData data) {
        this.storage = storage;
        this.id = id;
        this.data = data;
    }

    /** Returns the warm place of a store that is open in this process. */
    public static WarmPlace of(ArchiveStore store) {
        return new WarmPlace(store.storage(), store.id(), TapeStores.data(store));
    }

    /**
     * Returns the warm place in a storage, without writing anything.
     *
     * @return null if the storage is empty
     * @throws PlaceInUseException if it holds anything other than a tape store or an interrupted rebuild
     */
    public static @Nullable WarmPlace find(ObjectStorage storage) throws IOException {
        Path directory = storage.directory();
        if (directory != null && !Files.exists(directory)) {
            return null;
        }
        if (storage.info(NewStore.HEADER) != null) {
            ArchiveStore store = ArchiveStore.openControl(storage, 0);
            if (!TapeStores.isTapeStore(store)) {
                throw new PlaceInUseException(storage.location() + " is an archive store, and not one on tape");
            }
            return of(store);
        }
        if (storage.info(BEGUN) == null) {
            NewStore.requireEmpty(storage);
            return null;
        }
        String id = new String(storage.get(BEGUN), US_ASCII).strip();
        if (!isId(id)) {
            throw new PlaceInUseException(
                    Storages.where(storage.location(), BEGUN) + " is damaged: take an empty place");
        }
        long number = HexFormat.fromHexDigitsToLong(id);
        return new WarmPlace(storage, number, new TapeData(storage, number));
    }

    /** Returns whether a text is a store id in the form that labels use. */
    static boolean isId(String text) {
        return text.matches("[0-9a-f]{16}");
    }

    /** Reserves an empty place for a store. */
    public static WarmPlace reserve(ObjectStorage storage, String id) throws IOException {
        NewStore.requireEmpty(storage);
        NewStore.prepare(storage);
        storage.put(BEGUN, (id + "\n").getBytes(US_ASCII));
        return Objects.requireNonNull(find(storage));
    }

    /** Returns the store's id in the form that labels use. */
    public String id() {
        return data.store();
    }

    /**
     * Returns whether an agent or a restore has continued from this place's catalog. A rebuild then leaves the catalog
     * unchanged.
     */
    boolean isInUse() throws IOException {
        return storage.info(NewStore.HEADER) != null && !StoreHistory.isRebuilt(storage);
    }

    /**
     * Turns this place into a store, based on the newest copy of the catalog and attached to the drives of this host.
     */
    void complete(CatalogCopy copy, @Nullable CatalogState latest, String host, String library) throws IOException {
        byte[] header = copy.get(storage, CopyFile.STORE);
        NewStore.requireTapeHeader(header, id, "the copy of the header on the cartridges of " + id());
        TapeSettings then = settings(copy, host, library);
        new TapeSettings(host, library, then.limits(), then.waitSeconds(), then.blockBytes(), Set.of()).write(storage);
        List<CartridgeRecord> cartridges = CartridgeRecord.decodeAll(copy.get(storage, CopyFile.CARTRIDGES));
        // A repeated run with the same copy must not undo what an operator has said of a cartridge since.
        CopyNote merged = CopyNote.read(storage, CopyNote.LATEST);
        boolean newCopy = merged == null || merged.stamp() != CopyFile.stampOf(copy.directory());
        for (CartridgeRecord listed : cartridges) {
            mergeListedRecord(listed, newCopy);
        }
        recent = recent(cartridges, latest);
        if (storage.info(CatalogCopy.FOLDER + copy.directory() + CopyFile.ARCHIVE) != null) {
            storage.put(ArchiveSettings.OBJECT, storage.get(CatalogCopy.FOLDER + copy.directory() + CopyFile.ARCHIVE));
        }
        // The note names no cartridge, so the next agent writes a new copy. The stamp makes that copy sort as newer,
        // whatever the agent's clock says.
        CopyNote.ofStamp(CopyFile.stampOf(copy.directory())).write(storage, CopyNote.LATEST);
        new StoreHistory(StoreHistory.REBUILT, "none", StoreHistory.nextBegins(copy.history()), StorePosition.START)
                .write(storage);
        storage.put(NewStore.HEADER, header);
    }

    private TapeSettings settings(CatalogCopy copy, String host, String library) throws IOException {
        try {
            return TapeSettings.decode(copy.get(storage, CopyFile.SETTINGS));
        } catch (IllegalArgumentException e) {
            return new TapeSettings(host, library);
        }
    }

    /**
     * Returns the cartridges that may have been written after the latest state, which may be much older than the copy
     * that holds it. All cartridges whose records have no times count.
     */
    private static List<String> recent(List<CartridgeRecord> listed, @Nullable CatalogState latest) {
        boolean timed = listed.stream().anyMatch(record -> record.writtenSeconds() > 0)
                || listed.stream().allMatch(CartridgeRecord::isEmpty);
        long since = latest != null && timed ? latest.unixSeconds() - RECORDING_SECONDS : 0;
        return listed.stream()
                .filter(record -> record.state() == State.OPEN
                        || record.state() != State.LOST && record.writtenSeconds() >= since)
                .map(CartridgeRecord::barcode)
                .toList();
    }

    /**
     * Merges a cartridge record of the lost warm place, as saved with the catalog, into this place. A cartridge that
     * was declared lost there may now hold the only copies.
     */
    private void mergeListedRecord(CartridgeRecord listed, boolean newCopy) throws IOException {
        CartridgeRecord found = data.cartridges().get(listed.barcode());
        CartridgeRecord next;
        if (found == null || (newCopy && found.is(State.UNSEEN) && found.last().fileNumber() == 0)) {
            next = listed.unseen();
        } else if (found.label().equals(listed.label())) {
            next = !newCopy
                    ? found
                    : found.withFindingsOf(listed.found())
                            .with(State.DISABLED, listed.is(State.DISABLED))
                            .with(State.FULL, found.is(State.FULL) || !listed.is(State.OPEN));
            if (!next.is(State.UNSEEN)
                    && !next.is(State.SUSPECT)
                    && next.last().fileNumber() < listed.last().fileNumber()) {
                next = next.failed("it ends before tape file " + listed.last().fileNumber())
                        .with(State.SUSPECT);
            }
        } else {
            return;
        }
        if (!next.equals(found)) {
            data.cartridges().put(next);
        }
    }

    /**
     * Creates an unseen record for the cartridge on which a large file begins, unless that cartridge or another copy of
     * the first piece is known.
     */
    void noteOrigin(Address origin, Label like) throws IOException {
        if (CartridgeRecord.isBarcode(origin.barcode())
                && data.cartridges().get(origin.barcode()) == null
                && data.locate(origin, 0).isEmpty()) {
            Label label = new Label(id(), origin.barcode(), origin.labelling(), like.blockBytes(), like.labelled());
            data.cartridges().put(CartridgeRecord.of(label).with(State.UNSEEN));
        }
    }
}
