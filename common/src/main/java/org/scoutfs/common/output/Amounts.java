package org.scoutfs.common.output;

import java.util.Locale;
import org.scoutfs.error.Counted;

/** Amounts and durations as people read them at a glance. */
public final class Amounts {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    private static final double MICRO = 1e3;
    private static final double MILLI = 1e6;
    private static final double SECOND = 1e9;
    private static final int MINUTE = 60;
    private static final int HOUR = 60 * MINUTE;
    private static final int DAY = 24 * HOUR;

    private Amounts() {}

    /** {@code 0}, {@code 0.4}, {@code 12}, {@code 1234}. */
    public static String number(double value) {
        return String.format(Locale.ROOT, value == 0 || value >= 9.95 ? "%.0f" : "%.1f", value);
    }

    /** As {@link #bytes(double)}. */
    public static String bytes(long bytes) {
        return bytes((double) bytes);
    }

    /** Two or three digits: {@code 9.5 GiB}, {@code 120 MiB}. */
    public static String bytes(double bytes) {
        double value = bytes;
        int unit = 0;
        // what would be shown as 1000 or more has the next unit
        while (value >= 999.5 && unit < UNITS.length - 1) {
            value /= 1024;
            unit++;
        }
        return number(value) + " " + UNITS[unit];
    }

    public static String percent(double percent) {
        return String.format(Locale.ROOT, "%.0f %%", percent);
    }

    /** Of what may be short: {@code 4 us}, {@code 1.5 ms}, {@code 12 s}, {@code 5 min}. */
    public static String duration(long nanos) {
        if (nanos < MILLI) {
            return (long) (nanos / MICRO) + " us";
        }
        if (nanos < 2 * MINUTE * SECOND) {
            return nanos < SECOND ? number(nanos / MILLI) + " ms" : number(nanos / SECOND) + " s";
        }
        long minutes = (long) (nanos / SECOND / MINUTE);
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
    }

    /** In a narrow column: {@code 3.2s}, {@code 12m05s}, {@code 4h07m}, {@code 3d04h}. */
    public static String shortDuration(double exact) {
        long seconds = (long) exact;
        if (seconds < MINUTE) {
            return String.format(Locale.ROOT, "%.1fs", exact);
        }
        if (seconds < HOUR) {
            return "%dm%02ds".formatted(seconds / MINUTE, seconds % MINUTE);
        }
        return seconds < DAY
                ? "%dh%02dm".formatted(seconds / HOUR, seconds / MINUTE % 60)
                : "%dd%02dh".formatted(seconds / DAY, seconds / HOUR % 24);
    }

    /** In a sentence: {@code 1 second}, {@code 90 minutes}, {@code 3 days}. */
    public static String longDuration(long seconds) {
        if (seconds < 2 * MINUTE) {
            return Counted.of(Math.max(0, seconds), "second");
        }
        if (seconds < 2 * HOUR) {
            return Counted.of(seconds / MINUTE, "minute");
        }
        return seconds < 2 * DAY ? Counted.of(seconds / HOUR, "hour") : Counted.of(seconds / DAY, "day");
    }
}
