package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.LibraryState;
import org.scoutfs.tape.library.Spellings;

/** Barcodes as users type them. */
public final class Barcodes {
    static final String UNKNOWN = "the barcode is unknown: neither the store nor the library has such a data cartridge";

    private Barcodes() {}

    /**
     * Returns the typed barcodes without duplicates, spelled as the library or the store spells them, or else in upper
     * case.
     *
     * @throws IllegalArgumentException if one of them is not a valid barcode
     */
    public static List<String> resolve(JobContext job, List<String> typed) throws IOException {
        Set<String> known = new TreeSet<>();
        job.data().cartridges().all().forEach(record -> known.add(record.barcode()));
        try {
            known.addAll(job.library().barcodes());
        } catch (IOException e) {
            // A job that needs the library will get this error again.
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

    /** Returns whether a store has a record of a cartridge, even a damaged record. */
    static boolean knows(ArchiveStore store, String barcode) throws IOException {
        CartridgeRecords records = TapeStores.data(store).cartridges();
        return records.get(barcode) != null || records.damaged().contains(barcode);
    }

    /** Returns whether the job's store has indexes from a cartridge, even if the cartridge record is gone. */
    static boolean hasIndexes(JobContext job, String barcode) throws IOException {
        List<ObjectStorage.Info> first = new ArrayList<>();
        job.store().storage().forEach(TapeData.INDEX_PREFIX + barcode + "/", object -> !first.add(object));
        return !first.isEmpty();
    }

    /** Returns another store of this process that has a record of the cartridge, or null if there is none. */
    static @Nullable ArchiveStore otherOwner(JobContext job, String barcode) throws IOException {
        for (ArchiveStore store : job.stores()) {
            if (TapeStores.isTapeStore(store) && store.id() != job.store().id() && knows(store, barcode)) {
                return store;
            }
        }
        return null;
    }

    /** Whether the store of the job has no sign that a cartridge is, or was, one of its own. */
    static boolean isForeign(JobContext job, String barcode) throws IOException {
        return !knows(job.store(), barcode)
                && !hasIndexes(job, barcode)
                && !job.data().cartridges().wasRetired(barcode);
    }

    /**
     * Checks that the job may use a barcode.
     *
     * @throws BadArgumentException if the cartridge belongs to another store, or if neither the store nor the library
     *     knows it
     */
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

    /** Returns whether a cartridge is in the library, even if it cannot be loaded. */
    private static boolean isInLibrary(Library library, String barcode) throws IOException {
        // The cartridge may have been inserted just now, so an inventory is taken if it is not known.
        boolean present =
                library.barcodes().contains(barcode) || library.inventory().contains(barcode);
        LibraryState state = library.state();
        return present
                || state.inMailSlots().contains(barcode)
                || state.stuck().contains(barcode)
                || state.leftOutBarcodes().contains(barcode);
    }

    /** Returns why a text is not a valid barcode, or an empty string if it is valid. */
    public static String problem(String typed) {
        return CartridgeRecord.isBarcode(typed)
                ? ""
                : "'" + ShownText.of(typed) + "' is not a barcode: expected up to 32 letters, digits, '-' and '_'";
    }
}
