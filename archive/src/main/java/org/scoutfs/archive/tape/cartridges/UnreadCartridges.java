package org.scoutfs.archive.tape.cartridges;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.scoutfs.cli.output.Amounts;

/** Finds the cartridges that {@code scoutfs tape verify} has not read for long. */
public final class UnreadCartridges {
    private UnreadCartridges() {}

    /** Those with archives that were not verified since a Unix time, the one that has waited longest first. */
    public static List<CartridgeRecord> since(TapeData data, long seconds) throws IOException {
        return data.cartridges().all().stream()
                .filter(record -> !record.isEmpty() && record.state().compareTo(CartridgeRecord.State.SUSPECT) <= 0)
                .filter(record -> record.verifiedSeconds() < seconds)
                .sorted(Comparator.comparingLong(CartridgeRecord::verifiedSeconds))
                .toList();
    }

    /** Why an administrator has to act, as a phrase; empty if none is overdue, or the limit is 0. */
    public static String problem(TapeData data, long maxAgeSeconds, long nowSeconds) throws IOException {
        long limit = nowSeconds - maxAgeSeconds;
        for (CartridgeRecord record : maxAgeSeconds == 0 ? List.<CartridgeRecord>of() : since(data, limit)) {
            // it may have been labelled long before its first archive
            if (record.label().labelled().seconds() < limit && data.firstWrittenSeconds(record.label()) < limit) {
                return "the cartridge " + record.barcode() + " was not verified for more than "
                        + Amounts.longDuration(maxAgeSeconds) + ": run 'scoutfs tape verify --older-than TIME'";
            }
        }
        return "";
    }
}
