package org.scoutfs.archive.tape;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.tape.cartridge.Label;

/** The records of all cartridges of a store. Each record is read once and then cached. Thread-safe. */
public final class CartridgeRecords {
    private static final String PREFIX = "tape/cartridges/";
    private static final String RETIRED = "tape/retired/";

    private final ObjectStorage storage;
    private final ReentrantLock changing = new ReentrantLock();
    private final ConcurrentSkipListMap<String, CartridgeRecord> known = new ConcurrentSkipListMap<>();
    private final Set<String> damaged = new ConcurrentSkipListSet<>();
    private volatile boolean complete;

    CartridgeRecords(ObjectStorage storage) {
        this.storage = storage;
    }

    /** Returns the record of a cartridge, or null if the record is missing or damaged. */
    public @Nullable CartridgeRecord get(String barcode) throws IOException {
        CartridgeRecord record = known.get(barcode);
        return record != null ? record : load(barcode);
    }

    /** Returns the current record of a label, and throws if the cartridge was relabelled or retired. */
    CartridgeRecord require(Label label) throws IOException {
        CartridgeRecord record = find(label);
        if (record == null) {
            throw new IOException("the cartridge " + label.barcode() + " was relabelled or retired meanwhile");
        }
        return record;
    }

    /** Returns the record of a label, or null if the cartridge has none or one for another label. */
    @Nullable
    CartridgeRecord find(Label label) throws IOException {
        CartridgeRecord record = get(label.barcode());
        return record != null && record.label().equals(label) ? record : null;
    }

    private @Nullable CartridgeRecord load(String barcode) throws IOException {
        changing.lock();
        try {
            if (!known.containsKey(barcode) && CartridgeRecord.isBarcode(barcode)) {
                known.put(barcode, CartridgeRecord.decode(storage.get(PREFIX + barcode)));
            }
            return known.get(barcode);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IllegalArgumentException e) {
            damaged.add(barcode);
            return null;
        } finally {
            changing.unlock();
        }
    }

    /** Returns all readable records, sorted by barcode. */
    public List<CartridgeRecord> all() throws IOException {
        // Locks first, because another thread could otherwise clear the cache while it is being filled.
        changing.lock();
        try {
            if (!complete) {
                List<String> barcodes = barcodes();
                for (String barcode : barcodes) {
                    load(barcode);
                }
                // An empty listing is repeated at the next call, because the store may just not be mounted.
                complete = !barcodes.isEmpty();
            }
            return List.copyOf(known.values());
        } finally {
            changing.unlock();
        }
    }

    /** Lists the barcodes in the storage, bypassing the cache. Reads no record. */
    public List<String> barcodes() throws IOException {
        List<String> barcodes = new ArrayList<>();
        storage.forEach(PREFIX, object -> barcodes.add(object.name().substring(PREFIX.length())));
        return barcodes;
    }

    /** Returns whether no record has been read or written so far. Does not access the storage. */
    public boolean isCacheEmpty() {
        return known.isEmpty();
    }

    /** Returns the barcodes whose records were found to be damaged. Reading the whole cartridge rebuilds its record. */
    public Set<String> damaged() {
        return new TreeSet<>(damaged);
    }

    /**
     * Stores a record.
     *
     * @throws IOException also if the cartridge has no record yet and its label was retired
     */
    public void put(CartridgeRecord record) throws IOException {
        changing.lock();
        try {
            if (!known.containsKey(record.barcode()) && isRetired(record.label())) {
                throw new IOException("the cartridge " + record.barcode()
                        + " was retired; 'scoutfs archive verify --cartridge' takes it back");
            }
            storage.put(PREFIX + record.barcode(), record.encode());
            known.put(record.barcode(), record);
            damaged.remove(record.barcode());
        } finally {
            changing.unlock();
        }
    }

    /**
     * Changes the record of the cartridge with this label. Does nothing if there is no record, or it is for another
     * labelling.
     */
    public void change(Label label, UnaryOperator<CartridgeRecord> change) throws IOException {
        changing.lock();
        try {
            CartridgeRecord before = get(label.barcode());
            if (before != null && before.label().labelling() == label.labelling()) {
                put(change.apply(before));
            }
        } finally {
            changing.unlock();
        }
    }

    /**
     * Moves the record of a cartridge that holds nothing that is still needed out of the store. Only {@link #takeBack}
     * gives its label a record again.
     *
     * @param checked the record as it was before the cartridge's contents were checked
     * @throws IOException also if the cartridge has got other states or tar files since
     */
    public void retire(CartridgeRecord checked) throws IOException {
        Label label = checked.label();
        changing.lock();
        try {
            CartridgeRecord now = get(label.barcode());
            if (now == null
                    || !now.last().equals(checked.last())
                    || !now.states().equals(checked.states())) {
                throw new IOException("its record has changed meanwhile; repeat the command");
            }
            storage.put(retired(label.barcode(), label.labelling()), now.encode());
            known.remove(label.barcode());
            storage.delete(List.of(PREFIX + label.barcode()));
        } finally {
            changing.unlock();
        }
    }

    /** Takes a cartridge back as an unseen and closed one, if it is retired. Returns whether it was. */
    public boolean takeBack(Label label) throws IOException {
        changing.lock();
        try {
            if (!isRetired(label)) {
                return false;
            }
            String name = retired(label.barcode(), label.labelling());
            CartridgeRecord present = get(label.barcode());
            if (present == null) {
                CartridgeRecord fresh =
                        CartridgeRecord.of(label).with(State.UNSEEN).with(State.FULL);
                CartridgeRecord record = fresh.withFindingsOf(Objects.requireNonNullElse(readRetired(name), fresh));
                storage.put(PREFIX + label.barcode(), record.encode());
                known.put(label.barcode(), record);
                damaged.remove(label.barcode());
            } else if (present.label().labelling() != label.labelling()) {
                throw new IOException(
                        "it was retired, and the store has another cartridge with this barcode: take it out of the"
                                + " library, or first retire the other one");
            }
            storage.delete(List.of(name));
            return true;
        } finally {
            changing.unlock();
        }
    }

    /** Returns the last record of a retired cartridge, or null unless the store is known to have had its indexes. */
    public @Nullable CartridgeRecord retiredAfterReading(Label label) throws IOException {
        CartridgeRecord record = readRetired(retired(label.barcode(), label.labelling()));
        return record == null || record.is(State.UNSEEN) ? null : record;
    }

    private @Nullable CartridgeRecord readRetired(String name) throws IOException {
        try {
            return CartridgeRecord.decode(storage.get(name));
        } catch (NoSuchFileException | IllegalArgumentException e) {
            // This object may be empty.
            return null;
        }
    }

    /** Returns whether a cartridge with this barcode may have been retired without having been read. */
    public boolean wasRetiredUnread(String barcode) throws IOException {
        for (String name : retiredLabels(barcode)) {
            CartridgeRecord record = readRetired(name);
            if (record == null || record.is(State.UNSEEN)) {
                return true;
            }
        }
        return false;
    }

    public boolean isRetired(Label label) throws IOException {
        return isRetired(label.barcode(), label.labelling());
    }

    boolean isRetired(String barcode, long labelling) throws IOException {
        return storage.info(retired(barcode, labelling)) != null;
    }

    /** Returns whether a cartridge with this barcode was ever retired, under any label. */
    public boolean wasRetired(String barcode) throws IOException {
        return !retiredLabels(barcode).isEmpty();
    }

    private List<String> retiredLabels(String barcode) throws IOException {
        List<String> names = new ArrayList<>();
        storage.forEach(RETIRED + barcode + "/", object -> names.add(object.name()));
        return names;
    }

    private static String retired(String barcode, long labelling) {
        return RETIRED + barcode + "/" + HexFormat.of().toHexDigits(labelling);
    }

    void clearCache() {
        changing.lock();
        try {
            complete = false;
            known.clear();
            damaged.clear();
        } finally {
            changing.unlock();
        }
    }

    /** Returns the barcodes of the cartridges that are suspect or disabled, or whose records are damaged. */
    public Set<String> suspect() throws IOException {
        List<CartridgeRecord> all = all();
        Set<String> suspect = damaged();
        suspect.addAll(CartridgeRecord.barcodes(all, State.SUSPECT));
        suspect.addAll(CartridgeRecord.barcodes(all, State.DISABLED));
        return suspect;
    }
}
