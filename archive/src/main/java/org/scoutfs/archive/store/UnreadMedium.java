package org.scoutfs.archive.store;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.output.Amounts;

/**
 * The cartridge of a store that has waited longest for a verification.
 *
 * @param seconds the Unix time at which it was last verified, or first written
 */
public record UnreadMedium(String barcode, long seconds) {
    private static final String LINE = "unread_cartridge";

    /** Returns what the status of an agent says; null if it says nothing. */
    public static @Nullable UnreadMedium of(Map<String, String> status) {
        String[] words = status.getOrDefault(LINE, "").split(" ", 2);
        return words.length == 2 && words[0].matches("\\d{1,18}")
                ? new UnreadMedium(words[1], Long.parseLong(words[0]))
                : null;
    }

    public String line() {
        return LINE + " " + seconds + " " + barcode + "\n";
    }

    /**
     * Returns a message for the administrator if the cartridge is overdue; empty if it is not, or if the maximum age is
     * 0.
     */
    public String problem(long maxAgeSeconds, long nowSeconds) {
        return maxAgeSeconds == 0 || seconds >= nowSeconds - maxAgeSeconds
                ? ""
                : "the cartridge " + barcode + " was not verified for more than " + Amounts.longDuration(maxAgeSeconds)
                        + ": run 'scoutfs tape verify --older-than TIME'";
    }
}
