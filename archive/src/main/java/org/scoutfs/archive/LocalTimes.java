package org.scoutfs.archive;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times for users, in this host's time zone. */
public final class LocalTimes {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

    private static final long FIRST_SECONDS =
            Instant.parse("0001-01-02T00:00:00Z").getEpochSecond();
    private static final long LAST_SECONDS =
            Instant.parse("9999-12-31T00:00:00Z").getEpochSecond();

    private LocalTimes() {}

    public static String text(long unixSeconds) {
        return text(unixSeconds, TIME);
    }

    /** A time outside of the years 1 to 9999, which any user can give to a file, is shown as {@code @SECONDS}. */
    public static String text(long unixSeconds, DateTimeFormatter format) {
        return unixSeconds < FIRST_SECONDS || unixSeconds > LAST_SECONDS
                ? "@" + unixSeconds
                : format.format(Instant.ofEpochSecond(unixSeconds).atZone(ZoneId.systemDefault()));
    }
}
