package org.scoutfs.app.archive;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.Locale;
import org.scoutfs.common.BadValue;
import org.scoutfs.common.PastedText;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Points in time in options: {@code 2026-03-01}, {@code 2026-03-01 18:30}, with seconds or an offset if need be,
 * {@code 3h} for three hours ago, or seconds since 1970 behind an {@code @}.
 */
public final class Moment implements ITypeConverter<Moment.At> {
    /**
     * What was named: a day ends with its last second.
     *
     * @param ago whether seconds count back from now, and not on from 1970
     */
    public record At(boolean ago, long seconds) {
        public long unixSeconds() {
            return ago ? Instant.now().getEpochSecond() - seconds : seconds;
        }
    }

    @Override
    public At convert(String text) {
        String time = PastedText.strip(text);
        if (time.matches("@\\d{1,12}")) {
            return new At(false, Long.parseLong(time.substring(1)));
        }
        try {
            if (time.matches("\\d+[smhdSMHD]")) {
                return new At(true, new Seconds().convert(time));
            }
            return new At(false, date(time.toUpperCase(Locale.ROOT).replaceFirst(" ", "T")));
        } catch (DateTimeException | TypeConversionException e) {
            throw new BadValue(
                    "invalid time: '" + text + "'",
                    "a date such as '2026-03-01 18:30', or how long ago it was, such as 3h");
        }
    }

    private static long date(String time) {
        ZoneId here = ZoneId.systemDefault();
        if (!time.contains("T")) {
            return LocalDate.parse(time).plusDays(1).atStartOfDay(here).toEpochSecond() - 1;
        }
        boolean hasOffset = time.matches(".*(Z|[+-]\\d\\d:\\d\\d)");
        return hasOffset
                ? OffsetDateTime.parse(time).toEpochSecond()
                : LocalDateTime.parse(time).atZone(here).toEpochSecond();
    }
}
