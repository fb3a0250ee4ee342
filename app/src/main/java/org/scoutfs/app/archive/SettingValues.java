package org.scoutfs.app.archive;

import java.util.Map;
import java.util.Stack;
import java.util.stream.Stream;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.common.value.TimeSpan;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints and parses the values of archive settings. Each value that is printed, as text or in JSON, can be typed back.
 */
final class SettingValues {
    private static final String FOREVER = "forever";
    private static final String NEVER = "never";
    private static final String NONE = "none";
    private static final String BELOW_HIGH = "10 less than high-water";

    private SettingValues() {}

    static String text(Setting setting, long value) {
        return switch (setting) {
            case HIGH_WATER -> value > 100 ? NONE : value + " %";
            case LOW_WATER -> value < 0 ? BELOW_HIGH : value + " %";
            case KEEP_PAST -> value == TimeSpan.FOREVER ? FOREVER : span(value);
            case MIN_COPIES -> Long.toString(value);
            case VERIFY_BUDGET, BUCKET_BUDGET -> ByteSizes.humanSpaced(value);
            default -> value < 0 ? NEVER : span(value);
        };
    }

    static String limitText(long bytesPerSecond) {
        return bytesPerSecond == 0 ? NONE : ByteSizes.humanSpaced(bytesPerSecond) + "/s";
    }

    /** Formats seconds as a time span that the options accept, such as 1h30min. */
    private static String span(long seconds) {
        long[] units = {86_400, 3600, 60, 1};
        String[] names = {"d", "h", "min", "s"};
        StringBuilder text = new StringBuilder();
        long left = seconds;
        for (int i = 0; i < units.length; left %= units[i++]) {
            if (left >= units[i]) {
                text.append(left / units[i]).append(names[i]);
            }
        }
        return seconds == 0 ? "0" : text.toString();
    }

    private static boolean isOneOf(String text, String... words) {
        return Stream.of(words).anyMatch(PastedText.withPlainBlanks(text).strip()::equalsIgnoreCase);
    }

    private static long percent(String text) {
        try {
            return new ByteSizes.NumberConverter()
                    .convert(PastedText.strip(text).replaceFirst("%$", ""));
        } catch (BadValue _) {
            throw new BadValue(
                    "invalid percentage: '" + text + "'", "a whole number from 0 to 100, such as 85 or 85%, or none");
        }
    }

    /** Parses for how long the past is kept. */
    static final class Past implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            if (isOneOf(text, NEVER, NONE, "-1", "always", "unlimited", "infinite")) {
                throw new BadValue(
                        "ambiguous span of time: '" + text + "'",
                        "forever to keep the past without a limit, or a time such as 90d");
            }
            return isOneOf(text, FOREVER) ? TimeSpan.FOREVER : new TimeSpan.Unambiguous().convert(text);
        }
    }

    static final class ReleaseAfter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return isOneOf(text, NEVER, NONE, "-1")
                    ? Setting.RELEASE_AFTER.defaultValue()
                    : new TimeSpan.Unambiguous().convert(text);
        }
    }

    static final class HighWater implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return isOneOf(text, NONE) ? Setting.HIGH_WATER.defaultValue() : percent(text);
        }
    }

    static final class LowWater implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return isOneOf(text, NONE, BELOW_HIGH) ? Setting.LOW_WATER.defaultValue() : percent(text);
        }
    }

    /** Parses a limit on the traffic with a store. */
    static final class Limit implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return isOneOf(text, NONE) ? 0 : new ByteSizes.RateConverter().convert(text);
        }
    }

    /** Joins a number with its unit if the shell has split them, as with {@code 85 %} without quotes. */
    static final class WithUnit implements IParameterPreprocessor {
        @Override
        public boolean preprocess(Stack<String> words, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            if (words.size() > 1 && words.get(words.size() - 2).matches("%|[KMGTP]i?B(/s)?|B")) {
                String number = words.pop();
                words.push(number + " " + words.pop());
            }
            return false;
        }
    }
}
