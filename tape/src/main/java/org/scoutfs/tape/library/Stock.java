package org.scoutfs.tape.library;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.scoutfs.libc.ShownText;

/** Which cartridges are there, stuck or wanted. Used under the lock of {@link Bays}. */
final class Stock {
    private static final long WANTED_NANOS = Duration.ofMinutes(1).toNanos();

    private record Stuck(String why, long retryNanos) {}

    List<String> inMailSlots = List.of();
    List<LeftOut> leftOut = List.of();

    /**
     * A cartridge that is there, and cannot be mounted.
     *
     * @param barcode empty if it has none
     * @param text a sentence that says why
     */
    record LeftOut(String barcode, String text) {}

    private final Map<String, Stuck> stuck = new TreeMap<>();
    private final Map<String, Long> wantedNanos = new TreeMap<>();
    private Set<String> found = Set.of();
    private Set<String> present = Set.of();

    /** Sorted, and never changed. */
    Set<String> present() {
        return present;
    }

    void found(Set<String> barcodes) {
        found = barcodes;
        stuck.keySet().retainAll(barcodes);
        renew();
    }

    void stick(String barcode, String why, long retryNanos) {
        stuck.put(barcode, new Stuck(why, retryNanos));
        renew();
    }

    void unstick(String barcode) {
        stuck.remove(barcode);
        renew();
    }

    /** Stuck cartridges whose time is up may be tried again, but for those in these drives. */
    void retryStuck(long now, List<String> inFailedDrives) {
        if (stuck.entrySet()
                .removeIf(
                        entry -> now - entry.getValue().retryNanos >= 0 && !inFailedDrives.contains(entry.getKey()))) {
            renew();
        }
    }

    List<String> stuck() {
        return List.copyOf(stuck.keySet());
    }

    /** Returns whether it is absent and was not wanted yet. */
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

    private void renew() {
        Set<String> barcodes = new TreeSet<>(found);
        barcodes.removeAll(stuck.keySet());
        present = Collections.unmodifiableSet(barcodes);
        wantedNanos.keySet().removeIf(present::contains);
    }
}
