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

/** The records of all cartridges of a store, read once. All threads. */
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

    /** Null if it has none, or that is damaged. */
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

    /** By barcode. */
    public List<CartridgeRecord> all() throws IOException {
        // another thread may forget them meanwhile
        changing.lock();
        try {
            if (!complete) {
                List<String> barcodes = barcodes();
                for (String barcode : barcodes) {
                    load(barcode);
                }
                // an empty listing may be that of a store that is not mounted
                complete = !barcodes.isEmpty();
            }
            return List.copyOf(known.values());
        } finally {
            changing.unlock();
        }
    }

    /** Lists them anew, and reads no record. */
    public List<String> barcodes() throws IOException {
        List<String> barcodes = new ArrayList<>();
        storage.forEach(PREFIX, object -> barcodes.add(object.name().substring(PREFIX.length())));
        return barcodes;
    }

    /** Whether no record was read or written so far. Asks no storage. */
    public boolean knowsNone() {
        return known.isEmpty();
    }

    /** Barcodes whose records were found damaged. Reading the whole cartridge makes its record anew. */
    public Set<String> damaged() {
        return new TreeSet<>(damaged);
    }

    /** @throws IOException also for the first record of a cartridge that was retired */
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

    /** Changes the record of a label, if there is one. */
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

    /** Removes the record of a cartridge that has nothing needed, and keeps its label from getting another. */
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

    /** Whether a cartridge with this barcode was, under any label. */
    public boolean wasRetired(String barcode) throws IOException {
        List<ObjectStorage.Info> labels = new ArrayList<>();
        storage.forEach(RETIRED + barcode + "/", labels::add);
        return !labels.isEmpty();
    }

    private static String retired(String barcode, long labelling) {
        return RETIRED + barcode + "/" + HexFormat.of().toHexDigits(labelling);
    }

    void forget() {
        changing.lock();
        try {
            complete = false;
            known.clear();
            damaged.clear();
        } finally {
            changing.unlock();
        }
    }
}
