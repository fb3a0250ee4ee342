package org.scoutfs.archive.tape.cartridges;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.scoutfs.cli.output.Amounts;

/** Finds the cartridges that {@code scoutfs tape verify} has not read for a long time. */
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
        long limit = nowSeconds - maxAgeSeconds;
        for (CartridgeRecord record : maxAgeSeconds == 0 ? List.<CartridgeRecord>of() : since(data, limit)) {
            // Also checks when the first tar file was written, because the cartridge may have been labelled long
            // before.
            if (record.label().labelled().seconds() < limit && data.firstWrittenSeconds(record.label()) < limit) {
                return "the cartridge " + record.barcode() + " was not verified for more than "
                        + Amounts.longDuration(maxAgeSeconds) + ": run 'scoutfs tape verify --older-than TIME'";
            }
        }
        return "";
    }
}
