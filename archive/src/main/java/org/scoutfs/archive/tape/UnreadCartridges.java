package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.UnreadMedium;

/** Finds the cartridges that {@code scoutfs archive verify --cartridge} has not read for a long time. */
public final class UnreadCartridges {
    private UnreadCartridges() {}

    /**
     * Returns the cartridges that hold tar files and have not been verified since a Unix time, the longest unverified
     * first.
     */
    public static List<CartridgeRecord> since(TapeData data, long seconds) throws IOException {
        return data.cartridges().all().stream()
                .filter(record -> !record.isEmpty() && record.state().compareTo(CartridgeRecord.State.SUSPECT) <= 0)
                .filter(record -> record.verifiedSeconds() < seconds)
                .sorted(Comparator.comparingLong(CartridgeRecord::verifiedSeconds))
                .toList();
    }

    /**
     * Returns a message for the administrator if a cartridge is overdue for verifying. Returns an empty string if none
     * is, or if the maximum age is 0.
     */
    public static String problem(TapeData data, long maxAgeSeconds, long nowSeconds) throws IOException {
        UnreadMedium oldest = maxAgeSeconds == 0 ? null : oldest(data);
        return oldest == null ? "" : oldest.problem(maxAgeSeconds, nowSeconds);
    }

    /** Returns the cartridge whose contents have waited longest for a verification; null if none has contents. */
    public static @Nullable UnreadMedium oldest(TapeData data) throws IOException {
        UnreadMedium oldest = null;
        for (CartridgeRecord record : since(data, Long.MAX_VALUE)) {
            long seconds =
                    Math.max(record.verifiedSeconds(), record.label().labelled().seconds());
            if (oldest == null || seconds < oldest.seconds()) {
                // The cartridge may have been labelled long before its first tar file was written.
                seconds = record.verifiedSeconds() > 0
                        ? seconds
                        : Math.max(seconds, data.recordedSeconds(record.label(), 1, 0));
                oldest = oldest == null || seconds < oldest.seconds()
                        ? new UnreadMedium(record.barcode(), seconds)
                        : oldest;
            }
        }
        return oldest;
    }
}
