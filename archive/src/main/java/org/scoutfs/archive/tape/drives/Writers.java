package org.scoutfs.archive.tape.drives;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;

/** What the writers of one store in one process share. All threads. */
public final class Writers {
    private final Set<String> taken = ConcurrentHashMap.newKeySet();

    /** By barcode, the failures since its last confirmed archive. */
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    private final ReentrantLock catalog = new ReentrantLock();
    private volatile String last = "";

    /**
     * The order in which cartridges are chosen: the fullest first. One that has failed twice, and so in two drives if
     * there are two, comes behind the others. It is not closed, since all drives may be dirty.
     */
    Comparator<CartridgeRecord> order() {
        Map<String, Integer> now = Map.copyOf(failures);
        return Comparator.comparingInt((CartridgeRecord record) -> now.getOrDefault(record.barcode(), 0) / 2)
                .thenComparingLong(record -> -record.bytes());
    }

    /** Returns false if another writer has it. */
    boolean take(String barcode) {
        return taken.add(barcode);
    }

    boolean isTaken(String barcode) {
        return taken.contains(barcode);
    }

    void leave(String barcode) {
        taken.remove(barcode);
    }

    /** Such a one is only chosen if there is no better one. */
    boolean failsAgain(String barcode) {
        return failures.getOrDefault(barcode, 0) > 2;
    }

    void failed(String barcode, int times) {
        failures.merge(barcode, times, Integer::sum);
    }

    void worked(String barcode) {
        failures.remove(barcode);
        last = barcode;
    }

    /** An operator says that the cause of its failures is gone. */
    public void forgive(String barcode) {
        failures.remove(barcode);
    }

    /** The cartridge that has got the last archive; else empty. */
    public String last() {
        return last;
    }

    /** Is held while a copy of the catalog gets its state and its stamp, and while it is noted. */
    public ReentrantLock catalogLock() {
        return catalog;
    }
}
