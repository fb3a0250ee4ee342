package org.scoutfs.common.value;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.error.Counted;
import picocli.CommandLine.ITypeConverter;

/**
 * Spans of time in options, as seconds: {@code 90}, {@code 15m}, {@code 2w}, {@code 1h30m}, {@code 90 days},
 * {@code 3mo}. A month has 30 days and a year 365. Letter case does not matter, except that {@code 3M} is refused: it
 * means months to some programs and minutes to others.
 */
public class TimeSpan implements ITypeConverter<Long> {
    private static final long DAY = Duration.ofDays(1).toSeconds();

    /** So many days still fit into a {@code long} as milliseconds. */
    private static final long MAX_DAYS = 999_999_999;

    /** The longest span. It stands for "forever". */
    public static final long FOREVER = MAX_DAYS * DAY;

    private static final Pattern PART = Pattern.compile("\\G(\\d+) *([a-zA-Z]+),? *");

    /** For options that also take seconds as a plain number, such as {@code 0x10}. */
    public static final class OrNumber implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            CNumber number = CNumber.parse(PastedText.strip(text), CNumber.LeadingZero.DECIMAL);
            return number != null && number.rest().isEmpty() ? number.value() : new TimeSpan().convert(text);
        }
    }

    /** For options whose misreading loses or releases something. They take no number without a unit, except 0. */
    public static final class WithUnit implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            long seconds = new TimeSpan().convert(text);
            if (seconds > 0 && text.chars().noneMatch(Character::isLetter)) {
                throw new BadValue(
                        "span of time without a unit: '" + text + "'",
                        seconds + "d for days or " + seconds + "s for seconds");
            }
            return seconds;
        }
    }

    /**
     * Like {@link WithUnit}, for options where months are plausible. They take {@code m} only beside hours or seconds,
     * as in {@code 1h30m}.
     */
    public static final class Unambiguous implements ITypeConverter<Long> {
        private static final Pattern MINUTES = Pattern.compile("(\\d+) *m(?![a-zA-Z])");
        private static final Pattern CLOCK = Pattern.compile("(?i)\\d *[hs]");

        @Override
        public Long convert(String text) {
            long seconds = new WithUnit().convert(text);
            String span = PastedText.withPlainBlanks(text);
            Matcher minutes = MINUTES.matcher(span);
            if (seconds > 0 && minutes.find() && !CLOCK.matcher(span).find()) {
                throw ambiguous(text, minutes.group(1));
            }
            return seconds;
        }
    }

    @Override
    public final Long convert(String text) {
        String span = PastedText.withPlainBlanks(text).strip();
        BigInteger seconds = span.matches("\\d+") ? new BigInteger(span) : sum(span, text);
        if (seconds.compareTo(BigInteger.valueOf(FOREVER)) > 0) {
            throw new BadValue("span of time is too long: '" + text + "'", "at most " + MAX_DAYS + " days");
        }
        return seconds.longValueExact();
    }

    /** Returns a span in words and exactly, such as {@code 90 seconds}, {@code 6 minutes} or {@code 7 years}. */
    public static String inWords(long seconds) {
        for (String name : List.of("year", "day", "hour", "minute")) {
            if (seconds > 0 && seconds % unit(name, name) == 0) {
                return seconds == FOREVER ? "forever" : Counted.of(seconds / unit(name, name), name);
            }
        }
        return Counted.of(seconds, "second");
    }

    private static BigInteger sum(String span, String text) {
        BigInteger seconds = BigInteger.ZERO;
        int end = 0;
        for (Matcher part = PART.matcher(span); part.find(); end = part.end()) {
            String count = part.group(1);
            if (part.group(2).equals("M")) {
                throw ambiguous(text, count);
            }
            seconds = seconds.add(new BigInteger(count).multiply(BigInteger.valueOf(unit(part.group(2), text))));
        }
        if (end == 0 || end < span.length()) {
            throw invalid(text);
        }
        return seconds;
    }

    private static long unit(String name, String text) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "s", "sec", "secs", "second", "seconds" -> 1;
            case "m", "min", "mins", "minute", "minutes" -> 60;
            case "h", "hr", "hrs", "hour", "hours" -> 3600;
            case "d", "day", "days" -> DAY;
            case "w", "wk", "wks", "week", "weeks" -> 7 * DAY;
            case "mo", "month", "months" -> 30 * DAY;
            case "y", "yr", "yrs", "year", "years" -> 365 * DAY;
            default -> throw invalid(text);
        };
    }

    private static BadValue ambiguous(String text, String count) {
        return new BadValue(
                "ambiguous span of time: '" + text + "'", count + "mo for months or " + count + "min for minutes");
    }

    private static BadValue invalid(String text) {
        return new BadValue(
                "invalid span of time: '" + text + "'",
                "whole numbers with s, min, h, d, w, mo or y, such as 90s, 1h30m, 2w or 3mo");
    }
}
