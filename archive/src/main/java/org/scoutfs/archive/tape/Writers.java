package org.scoutfs.archive.tape;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/** The data that the writers of one store in one process share. Thread-safe. */
public final class Writers {
    private final AtomicBoolean catalogOutdated = new AtomicBoolean();

    private final Set<String> taken = ConcurrentHashMap.newKeySet();

    /** For each barcode, the number of failures since the last confirmed tar file on that cartridge. */
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    private final ReentrantLock catalog = new ReentrantLock();
    private volatile String last = "";

    /**
     * Returns the order in which cartridges are chosen: the fullest first. A cartridge that has failed twice (in two
     * drives, if there are two) comes after the others. It is not closed, because all drives may be dirty.
     */
    Comparator<CartridgeRecord> order() {
        Map<String, Integer> now = Map.copyOf(failures);
        return Comparator.comparingInt((CartridgeRecord record) -> now.getOrDefault(record.barcode(), 0) / 2)
                .thenComparingLong(record -> -record.bytes());
    }

    /** Claims a cartridge for the calling writer. Returns false if another writer has claimed it. */
    boolean claim(String barcode) {
        return taken.add(barcode);
    }

    boolean isClaimed(String barcode) {
        return taken.contains(barcode);
    }

    void unclaim(String barcode) {
        taken.remove(barcode);
    }

    /**
     * Returns whether a cartridge has failed more than twice. Such a cartridge is chosen only if there is no better
     * one.
     */
    boolean failsRepeatedly(String barcode) {
        return failures.getOrDefault(barcode, 0) > 2;
    }

    void failed(String barcode, int times) {
        failures.merge(barcode, times, Integer::sum);
    }

    void noteSuccess(String barcode) {
        failures.remove(barcode);
        last = barcode;
    }

    /** Resets the failure count of a cartridge, after an operator has said that the cause is gone. */
    public void resetFailures(String barcode) {
        failures.remove(barcode);
    }

    /** Returns the barcode of the cartridge that received the last tar file, or an empty string if there is none. */
    public String last() {
        return last;
    }

    /**
     * Returns the lock that is held while a copy of the catalog gets its state and its stamp, and while the finished
     * copy is recorded.
     */
    public ReentrantLock catalogLock() {
        return catalog;
    }

    /** Returns the flag that makes the first writer check the last copy of the catalog again. */
    public AtomicBoolean catalogOutdated() {
        return catalogOutdated;
    }
}
