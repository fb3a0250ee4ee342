package org.scoutfs.tape.library;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.scoutfs.libc.ShownText;

/** Tracks which cartridges are present, stuck or wanted. Used under the lock of {@link Bays}. */
final class Stock {
    private static final long WANTED_NANOS = Duration.ofMinutes(1).toNanos();

    /** How often the pause of a cartridge that does not load can double. The longest pause is about a day. */
    private static final int MAX_DOUBLINGS = 7;

    /**
     * Why a cartridge is stuck, and when it is tried again.
     *
     * @param inDrive true if it does not come out of a drive; false if it does not load
     */
    private record Stuck(String why, long retryNanos, boolean inDrive) {}

    /**
     * The history of a cartridge's failed loads.
     *
     * @param goodLoads the number of successful loads of all cartridges at the time of its last failure
     */
    private record LoadFailures(int doublings, long goodLoads) {}

    List<String> inMailSlots = List.of();
    List<LeftOut> leftOut = List.of();

    /**
     * A cartridge that is in the library, but cannot be mounted.
     *
     * @param barcode empty if it has none
     * @param text a sentence that says why
     */
    record LeftOut(String barcode, String text) {}

    private final Map<String, Stuck> stuck = new TreeMap<>();
    private final Map<String, Long> wantedNanos = new TreeMap<>();
    private final Map<String, LoadFailures> loadFailures = new HashMap<>();
    private long goodLoads;
    private Set<String> found = Set.of();
    private Set<String> present = Set.of();

    /** Returns the barcodes of the cartridges that can be mounted, as a sorted, immutable set. */
    Set<String> present() {
        return present;
    }

    void found(Set<String> barcodes) {
        found = barcodes;
        stuck.keySet().retainAll(barcodes);
        loadFailures.keySet().retainAll(barcodes);
        updatePresent();
    }

    boolean hasOtherSpelling(String barcode) {
        return !found.contains(barcode) && found.stream().anyMatch(other -> Spellings.match(other, barcode));
    }

    void stickInDrive(String barcode, String why, long retryNanos) {
        stuck.put(barcode, new Stuck(why, retryNanos, true));
        updatePresent();
    }

    /**
     * Stops using a cartridge that does not load for a while, because it may harm each drive that tries it. The pause
     * doubles each time, if other cartridges have loaded in between.
     */
    void setAside(String barcode, String why, long now, long restNanos) {
        LoadFailures before = loadFailures.get(barcode);
        int doublings =
                before == null ? 0 : Math.min(MAX_DOUBLINGS, before.doublings + (before.goodLoads < goodLoads ? 1 : 0));
        loadFailures.put(barcode, new LoadFailures(doublings, goodLoads));
        stuck.put(barcode, new Stuck(why, now + (restNanos << doublings), false));
        updatePresent();
    }

    void loaded(String barcode) {
        goodLoads++;
        loadFailures.remove(barcode);
    }

    /** Notes that a stuck cartridge has come out of its drive. */
    void unstick(String barcode) {
        if (stuck.containsKey(barcode) && stuck.get(barcode).inDrive) {
            stuck.remove(barcode);
            updatePresent();
        }
    }

    void retryAll() {
        stuck.values().removeIf(one -> !one.inDrive);
        updatePresent();
    }

    /** Allows stuck cartridges whose pause is over to be tried again, except those in failed drives. */
    void retryStuck(long now, List<String> inFailedDrives) {
        if (stuck.entrySet()
                .removeIf(
                        entry -> now - entry.getValue().retryNanos >= 0 && !inFailedDrives.contains(entry.getKey()))) {
            updatePresent();
        }
    }

    List<String> stuck() {
        return List.copyOf(stuck.keySet());
    }

    /** Notes that a cartridge is wanted. Returns true if it is absent and was not wanted before. */
    boolean want(String barcode, long now) {
        expire(now);
        return !present.contains(barcode) && wantedNanos.put(barcode, now) == null;
    }

    List<String> wanted(long now) {
        expire(now);
        return List.copyOf(wantedNanos.keySet());
    }

    AbsentException absent(String barcode) {
        Stuck why = stuck.get(barcode);
        String name = "cartridge " + ShownText.of(barcode);
        if (why != null) {
            return new AbsentException(barcode, name + " is stuck: " + why.why);
        }
        if (inMailSlots.contains(barcode)) {
            return new AbsentException(barcode, name + " is in a mail slot; import it");
        }
        return leftOut.stream()
                .filter(other -> other.barcode.equals(barcode))
                .findFirst()
                .map(other -> new AbsentException(barcode, other.text))
                .orElseGet(() -> new AbsentException(barcode, name + " is absent; insert it", true));
    }

    private void expire(long now) {
        wantedNanos.values().removeIf(since -> now - since > WANTED_NANOS);
    }

    private void updatePresent() {
        Set<String> barcodes = new TreeSet<>(found);
        barcodes.removeAll(stuck.keySet());
        present = Collections.unmodifiableSet(barcodes);
        wantedNanos.keySet().removeIf(present::contains);
    }
}
