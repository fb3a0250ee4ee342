package org.scoutfs.archive.jobs;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.scoutfs.archive.cartridges.CartridgeRecord;
import org.scoutfs.libc.ShownText;

/** Barcodes as users type them. */
public final class Barcodes {
    private Barcodes() {}

    /**
     * As the library or the store spells them, else in upper case; each once.
     *
     * @throws IllegalArgumentException if one is no barcode
     */
    public static List<String> resolve(JobContext job, List<String> typed) throws IOException {
        Set<String> known = new TreeSet<>();
        job.store().tape().cartridges().all().forEach(record -> known.add(record.barcode()));
        try {
            known.addAll(job.library().barcodes());
        } catch (IOException e) {
            // a job that needs the library meets this again
        }
        return typed.stream().map(text -> resolve(text, known)).distinct().toList();
    }

    private static String resolve(String typed, Set<String> known) {
        String problem = problem(typed);
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(problem);
        }
        return known.contains(typed)
                ? typed
                : known.stream().filter(typed::equalsIgnoreCase).findFirst().orElse(typed.toUpperCase(Locale.ROOT));
    }

    /** Empty if it is a barcode. */
    public static String problem(String typed) {
        return CartridgeRecord.isBarcode(typed)
                ? ""
                : "'" + ShownText.of(typed) + "' is no barcode: expected up to 32 letters, digits, '-' and '_'";
    }
}
