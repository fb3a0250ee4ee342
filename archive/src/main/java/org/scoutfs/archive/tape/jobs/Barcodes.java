package org.scoutfs.archive.tape.jobs;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.CartridgeRecords;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.LibraryState;
import org.scoutfs.tape.library.Spellings;

/** Barcodes as users type them. */
public final class Barcodes {
    static final String UNKNOWN = "the barcode is unknown: neither the store nor the library has such a data cartridge";

    private Barcodes() {}

    /**
     * As the library or the store spells them, else in upper case; each once.
     *
     * @throws IllegalArgumentException if one is no barcode
     */
    public static List<String> resolve(JobContext job, List<String> typed) throws IOException {
        Set<String> known = new TreeSet<>();
        TapeStores.data(job.store()).cartridges().all().forEach(record -> known.add(record.barcode()));
        try {
            known.addAll(job.library().barcodes());
        } catch (IOException e) {
            // a job that needs the library meets this again
        }
        return typed.stream().map(text -> resolve(text, known)).distinct().toList();
    }

    public static String resolve(String typed, Set<String> known) {
        String problem = problem(typed);
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(problem);
        }
        return known.contains(typed)
                ? typed
                : known.stream().filter(typed::equalsIgnoreCase).findFirst().orElseGet(() -> {
                    Spellings spellings = new Spellings();
                    known.forEach(spellings::add);
                    return spellings.of(typed.toUpperCase(Locale.ROOT));
                });
    }

    /** Whether a store has a record of a cartridge, be it damaged. */
    static boolean knows(ArchiveStore store, String barcode) throws IOException {
        CartridgeRecords records = TapeStores.data(store).cartridges();
        return records.get(barcode) != null || records.damaged().contains(barcode);
    }

    /** Whether the store of the job has indexes from a cartridge, whose record may be gone. */
    static boolean hasTraces(JobContext job, String barcode) throws IOException {
        List<ObjectStorage.Info> first = new ArrayList<>();
        job.store().storage().forEach(TapeData.ARCHIVES + barcode + "/", object -> !first.add(object));
        return !first.isEmpty();
    }

    /** Null unless another store of this process knows it. */
    static @Nullable ArchiveStore otherOwner(JobContext job, String barcode) throws IOException {
        for (ArchiveStore store : job.stores()) {
            if (TapeStores.is(store) && store.id() != job.store().id() && knows(store, barcode)) {
                return store;
            }
        }
        return null;
    }

    /** Whether the store of the job has no sign that a cartridge is, or was, one of its own. */
    static boolean isForeign(JobContext job, String barcode) throws IOException {
        return !knows(job.store(), barcode)
                && !hasTraces(job, barcode)
                && !TapeStores.data(job.store()).cartridges().wasRetired(barcode);
    }

    /** @throws BadArgumentException if it is another store's, or neither the store nor the library knows of it */
    public static void requireKnown(JobContext job, String barcode) throws IOException {
        if (!isForeign(job, barcode)) {
            return;
        }
        ArchiveStore other = otherOwner(job, barcode);
        if (other != null) {
            throw new BadArgumentException("it belongs to the store " + other.location());
        }
        if (!isInLibrary(job.library(), barcode)) {
            throw new BadArgumentException(UNKNOWN);
        }
    }

    /** Also if it cannot be loaded. */
    private static boolean isInLibrary(Library library, String barcode) throws IOException {
        // it may have been put in just now
        boolean present =
                library.barcodes().contains(barcode) || library.inventory().contains(barcode);
        LibraryState state = library.state();
        return present
                || state.inMailSlots().contains(barcode)
                || state.stuck().contains(barcode)
                || state.leftOutBarcodes().contains(barcode);
    }

    /** Empty if it is a barcode. */
    public static String problem(String typed) {
        return CartridgeRecord.isBarcode(typed)
                ? ""
                : "'" + ShownText.of(typed) + "' is no barcode: expected up to 32 letters, digits, '-' and '_'";
    }
}
