package org.scoutfs.tape.library;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.scoutfs.tape.device.TapeAlert;

/** The TapeAlert flags of a device. Reading clears them in the device, so this class keeps them for a day. */
final class Alerts {
    private static final long KEPT_NANOS = Duration.ofDays(1).toNanos();

    private final Map<TapeAlert, Long> seenNanos = new TreeMap<>(Comparator.comparingInt(TapeAlert::flag));

    static boolean asksForCleaning(TapeAlert alert) {
        return alert.flag() == 20 || alert.flag() == 21;
    }

    void add(List<TapeAlert> alerts, long now, Consumer<TapeAlert> ifNew) {
        List<TapeAlert> before = current(now);
        for (TapeAlert alert : alerts) {
            seenNanos.put(alert, now);
            if (!before.contains(alert)) {
                ifNew.accept(alert);
            }
        }
    }

    void cleaned() {
        seenNanos.keySet().removeIf(Alerts::asksForCleaning);
    }

    List<TapeAlert> current(long now) {
        seenNanos.values().removeIf(seen -> now - seen > KEPT_NANOS);
        return List.copyOf(seenNanos.keySet());
    }
}
