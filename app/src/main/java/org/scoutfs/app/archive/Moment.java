package org.scoutfs.app.archive;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.common.value.TimeSpan;
import picocli.CommandLine.ITypeConverter;

/**
 * Parses a point in time in a command option. It accepts:
 *
 * <ul>
 *   <li>A day, which means its last second: {@code 2026-03-01}, {@code 1 Mar 2026}, {@code yesterday}, {@code today}.
 *   <li>A day with a time, and optionally a zone: {@code 2026-03-01 8:30}, {@code yesterday 18:30}, and the output of
 *       {@code date}, {@code date -R}, {@code date -Iseconds}, {@code stat} and {@code ls --full-time}.
 *   <li>A time of day alone, which means its most recent occurrence: {@code 18:30}.
 *   <li>{@code now}, or a {@link TimeSpan} before now: {@code 3h}, {@code 2 weeks ago}.
 *   <li>Seconds since 1970: {@code @1772353800}.
 * </ul>
 */
public final class Moment implements ITypeConverter<Moment.At> {
    /** The help text for an option that selects a state. */
    static final String UP_TO = "Use the last state of the catalog up to this time, such as 2026-03-01 18:30, or 3h for"
            + " three hours ago. A date alone means the end of that day.";

    static final String AT = UP_TO + " Default: the latest state.";

    /** Matches a time span, but not a date such as {@code 1 Mar 2026} and not a bare number. */
    private static final Pattern SPAN = Pattern.compile("(?i)(\\d+ ?[a-z][a-z\\d ,]*?(?<=[a-z]))(?: ago)?");

    /** Matches a time of day with an optional zone, anywhere in an upper-case text. The rest of the text is the day. */
    private static final Pattern TIME =
            Pattern.compile("(?:^| |(?<=\\d)T)(?<clock>\\d\\d?:\\d\\d(?::\\d\\d)?)(?:(?<=:\\d\\d:\\d\\d)[.,]\\d{1,9})?"
                    + "(?: ?(?<half>[AP]M))?(?: ?(?<zone>[+-]\\d\\d(?::?\\d\\d)?|(?!TODAY)[A-Z]{1,5}))?(?= |$)");

    private static final DateTimeFormatter CLOCK_24 = format("H:mm[:ss]");
    private static final DateTimeFormatter CLOCK_12 = format("h:mm[:ss]a");
    private static final DateTimeFormatter DAY =
            format("[EEEE ][EEE ][uuuu-M-d][MMMM d uuuu][MMM d uuuu][d MMMM uuuu][d MMM uuuu]");

    /**
     * A parsed point in time.
     *
     * @param ago whether the seconds count back from now, rather than forward from 1970
     */
    public record At(boolean ago, long seconds) {
        public long unixSeconds() {
            return ago ? Instant.now().getEpochSecond() - seconds : seconds;
        }
    }

    @Override
    public At convert(String text) {
        return parse(text, ZonedDateTime.now(ZoneId.systemDefault()));
    }

    /** Parses the start of a period, for which a date alone means the beginning of that day. */
    static final class Since implements ITypeConverter<At> {
        @Override
        public At convert(String text) {
            At end = new Moment().convert(text);
            String words = PastedText.withPlainBlanks(text).strip().toUpperCase(Locale.ROOT);
            return end.ago || words.startsWith("@") || TIME.matcher(words).find()
                    ? end
                    : new Moment().convert(text + " 0:00");
        }
    }

    /**
     * Parses a point in time.
     *
     * @param now the current time, in the local zone
     */
    static At parse(String text, ZonedDateTime now) {
        String words = PastedText.withPlainBlanks(text).strip().replaceAll(" +", " ");
        if (words.matches("@\\d{1,12}")) {
            return new At(false, Long.parseLong(words.substring(1)));
        }
        if (words.equalsIgnoreCase("now")) {
            return new At(true, 0);
        }
        Matcher span = SPAN.matcher(words);
        if (span.matches()) {
            return new At(true, new TimeSpan.Unambiguous().convert(span.group(1)));
        }
        if (words.matches("\\d\\d?[/.-]\\d\\d?[/.-]\\d.*")) {
            throw new BadValue(
                    "ambiguous order of day and month: '" + text + "'", "YEAR-MONTH-DAY, such as 2026-03-01");
        }
        try {
            return new At(false, unixSeconds(words.toUpperCase(Locale.ROOT), now));
        } catch (DateTimeException e) {
            throw new BadValue(
                    "invalid time: '" + text + "'",
                    "a time such as '2026-03-01 18:30', 'yesterday 18:30' or the output of 'date', or how long ago it"
                            + " was, such as 3h");
        }
    }

    private static long unixSeconds(String words, ZonedDateTime now) {
        Matcher found = TIME.matcher(words);
        if (!found.find()) {
            return day(words, now).plusDays(1).atStartOfDay(now.getZone()).toEpochSecond() - 1;
        }
        String half = found.group("half");
        LocalTime time = half == null
                ? LocalTime.parse(found.group("clock"), CLOCK_24)
                : LocalTime.parse(found.group("clock") + half, CLOCK_12);
        String day = (words.substring(0, found.start()) + words.substring(found.end())).strip();
        if (day.isEmpty()) {
            return lastOccurrence(time, now.withZoneSameInstant(zone(found.group("zone"), now)));
        }
        ZoneId zone = zone(found.group("zone"), ZonedDateTime.of(day(day, now), time, now.getZone()));
        return ZonedDateTime.of(day(day, now.withZoneSameInstant(zone)), time, zone)
                .toEpochSecond();
    }

    /**
     * Returns the most recent occurrence of a time of day, as Unix time. On the night when clocks go back, some times
     * occur twice.
     */
    private static long lastOccurrence(LocalTime time, ZonedDateTime now) {
        for (LocalDate day = now.toLocalDate(); ; day = day.minusDays(1)) {
            ZonedDateTime first = ZonedDateTime.of(day, time, now.getZone());
            if (!first.isAfter(now)) {
                ZonedDateTime second = first.withLaterOffsetAtOverlap();
                return (second.isAfter(now) ? first : second).toEpochSecond();
            }
        }
    }

    private static LocalDate day(String words, ZonedDateTime now) {
        return switch (words) {
            case "TODAY" -> now.toLocalDate();
            case "YESTERDAY" -> now.toLocalDate().minusDays(1);
            default -> LocalDate.parse(words.replace(",", ""), DAY);
        };
    }

    private static ZoneId zone(@Nullable String name, ZonedDateTime near) {
        if (name == null) {
            return near.getZone();
        }
        ZoneOffset offset = name.matches("[+-].*") ? ZoneOffset.of(name) : ZoneAbbreviations.offset(name, near);
        if (offset == null) {
            throw new BadValue(
                    "ambiguous or unknown time zone: '" + name + "'", "an offset in its place, such as +0530 or -0600");
        }
        return offset;
    }

    private static DateTimeFormatter format(String pattern) {
        return new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .appendPattern(pattern)
                .toFormatter(Locale.US)
                .withResolverStyle(ResolverStyle.STRICT);
    }

    /** Returns the Unix time that an option gives, or null if the option was not given. */
    static @Nullable Long seconds(@Nullable At at) {
        return at == null ? null : at.unixSeconds();
    }
}
