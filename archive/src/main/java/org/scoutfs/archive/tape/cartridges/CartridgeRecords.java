package org.scoutfs.archive.tape.cartridges;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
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
                        + " was retired; to use it again, run 'scoutfs tape label --force'");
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
     * Removes the record of a cartridge that holds nothing that is still needed, and prevents its label from ever
     * getting a record again.
     */
    public void retire(Label label) throws IOException {
        changing.lock();
        try {
            storage.put(retired(label.barcode(), label.labelling()), new byte[0]);
            known.remove(label.barcode());
            storage.delete(List.of(PREFIX + label.barcode()));
        } finally {
            changing.unlock();
        }
    }

    public boolean isRetired(Label label) throws IOException {
        return isRetired(label.barcode(), label.labelling());
    }

    boolean isRetired(String barcode, long labelling) throws IOException {
        return storage.info(retired(barcode, labelling)) != null;
    }

    /** Returns whether a cartridge with this barcode was ever retired, under any label. */
    public boolean wasRetired(String barcode) throws IOException {
        List<ObjectStorage.Info> labels = new ArrayList<>();
        storage.forEach(RETIRED + barcode + "/", labels::add);
        return !labels.isEmpty();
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
        suspect.addAll(CartridgeRecord.barcodes(all, CartridgeRecord.State.SUSPECT));
        suspect.addAll(CartridgeRecord.barcodes(all, CartridgeRecord.State.DISABLED));
        return suspect;
    }
}
