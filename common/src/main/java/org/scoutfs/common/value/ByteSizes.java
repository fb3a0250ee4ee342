package org.scoutfs.common.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.common.value.CNumber.LeadingZero;
import picocli.CommandLine.ITypeConverter;

/**
 * Numbers and sizes as commands take and show them (spec/interfaces/commands.md#values). A leading zero means nothing,
 * except for the converters whose names begin with C: those are for the commands of the kernel module's utilities.
 */
public final class ByteSizes {
    private static final String SUFFIXES = "KMGTP";
    private static final String UNITS = "KMGTPE";

    private ByteSizes() {}

    /** A u64 with an optional suffix K M G T P, or a size as commands print it, such as {@code 1.50 GiB}. */
    public static class SizeConverter implements ITypeConverter<Long> {
        private static final String EXPECTED =
                "a number of bytes such as 4096, 0x1000 or 4K; K, M, G, T, P are powers of 1024";

        private static final Pattern PRINTED =
                Pattern.compile("(\\d{1,20}(?:\\.\\d{1,20})?) *(?:([KMGTPE])(?:iB|B)?|B)", Pattern.CASE_INSENSITIVE);

        LeadingZero zero() {
            return LeadingZero.DECIMAL;
        }

        @Override
        public final Long convert(String text) {
            String size = PastedText.withPlainBlanks(text).strip();
            boolean octal = zero() == LeadingZero.OCTAL && size.matches("0\\d.*");
            Matcher printed = PRINTED.matcher(size);
            if (!octal && printed.matches()) {
                int power = printed.group(2) == null
                        ? 0
                        : UNITS.indexOf(printed.group(2).toUpperCase(Locale.ROOT)) + 1;
                BigInteger bytes = new BigDecimal(printed.group(1))
                        .multiply(BigDecimal.valueOf(1L << 10 * power))
                        .toBigInteger();
                if (bytes.bitLength() > Long.SIZE) {
                    throw tooBig(text);
                }
                return bytes.longValue();
            }
            CNumber number = CNumber.parse(size, zero());
            if (number == null) {
                throw invalid(text, EXPECTED);
            }
            String suffix = number.rest().toUpperCase(Locale.ROOT);
            int at = suffix.length() == 1 ? SUFFIXES.indexOf(suffix) : -1;
            if (at < 0 && !suffix.isEmpty()) {
                throw new BadValue("unknown suffix: '" + text + "'", EXPECTED);
            }
            int shift = 10 * (at + 1);
            if (shift > 0 && number.value() >>> (64 - shift) != 0) {
                throw tooBig(text);
            }
            return number.value() << shift;
        }

        private static BadValue tooBig(String text) {
            return new BadValue("size too big: '" + text + "'", "less than 2^64 bytes");
        }
    }

    /** A size in C notation, where {@code 010} is 8. */
    public static final class CSizeConverter extends SizeConverter {
        @Override
        LeadingZero zero() {
            return LeadingZero.OCTAL;
        }
    }

    /** Bytes per second: a size, which may end in {@code /s}. */
    public static final class RateConverter implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            String rate = PastedText.strip(text);
            if (rate.matches(".*[KMGT]b/s")) {
                throw new BadValue("a rate in bits: '" + text + "'", "bytes per second, such as 50M or 50MiB/s");
            }
            return new SizeConverter().convert(rate.replaceFirst("(?i)/s$", ""));
        }
    }

    /** A decimal or hexadecimal u64; a leading minus wraps. */
    public static class NumberConverter implements ITypeConverter<Long> {
        private final String expected;
        private final LongPredicate right;
        private final String refusal;

        public NumberConverter() {
            this("a whole number such as 10 or 0xa, less than 2^64", number -> true, "");
        }

        /**
         * Takes some numbers only.
         *
         * @param expected what the number stands for, for who gives something else
         * @param refusal the line for a number that is not right, with %s for its text
         */
        protected NumberConverter(String expected, LongPredicate right, String refusal) {
            this.expected = expected;
            this.right = right;
            this.refusal = refusal;
        }

        LeadingZero zero() {
            return LeadingZero.DECIMAL;
        }

        @Override
        public final Long convert(String text) {
            CNumber number = CNumber.parse(PastedText.strip(text), zero());
            if (number == null || !number.rest().isEmpty()) {
                throw invalid(text, expected);
            }
            if (!right.test(number.value())) {
                throw new BadValue(refusal.formatted(text), expected);
            }
            return number.value();
        }
    }

    /** A u64 in C notation, where {@code 010} is 8. */
    public static class CNumberConverter extends NumberConverter {
        public CNumberConverter() {}

        /** Takes some numbers only, as {@link NumberConverter} does. */
        protected CNumberConverter(String expected, LongPredicate right, String refusal) {
            super(expected, right, refusal);
        }

        @Override
        final LeadingZero zero() {
            return LeadingZero.OCTAL;
        }
    }

    /** A {@link NumberConverter} for numbers that are kept in an {@code int}. */
    public static final class IntConverter implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            long value = new NumberConverter().convert(text);
            if (value != (int) value) {
                throw invalid(text, "a whole number such as 10, not so large");
            }
            return (int) value;
        }
    }

    private static BadValue invalid(String text, String expected) {
        return new BadValue("invalid 64bit value: '" + text + "'", expected);
    }

    /** As the reference's commands show it: two decimals and a unit of 1024, {@code 64.00GB}. */
    public static String human(long bytes) {
        return human(bytes, "", "B");
    }

    /** As everything else shows it: {@code 64.00 GiB}. */
    public static String humanSpaced(long bytes) {
        return human(bytes, " ", "iB");
    }

    private static String human(long bytes, String blank, String byteUnit) {
        double value = bytes < 0 ? 0x1p64 + bytes : bytes;
        int unit = 0;
        while (value >= 1024 && unit < UNITS.length()) {
            value /= 1024;
            unit++;
        }
        String name = unit == 0 ? "B" : UNITS.charAt(unit - 1) + byteUnit;
        return String.format(Locale.ROOT, "%.2f%s%s", value, blank, name);
    }
}
