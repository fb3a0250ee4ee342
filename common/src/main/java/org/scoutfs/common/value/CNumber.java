package org.scoutfs.common.value;

import org.jspecify.annotations.Nullable;

/**
 * The number at the beginning of a text: digits after an optional sign, hexadecimal after {@code 0x}, else decimal. A
 * minus wraps. With {@link LeadingZero#OCTAL} this is what strtoull(3) reads with base 0.
 *
 * @param value 64 bits without a sign
 * @param rest what follows the digits
 */
record CNumber(long value, String rest) {
    /** The radix of digits that begin with a zero. */
    enum LeadingZero {
        DECIMAL,
        OCTAL
    }

    /** Null if there are no digits, or the number does not fit 64 bits. */
    static @Nullable CNumber parse(String text, LeadingZero zero) {
        int at = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        int radix = 10;
        if (text.startsWith("0", at)) {
            radix = zero == LeadingZero.OCTAL ? 8 : 10;
            if (text.regionMatches(true, at, "0x", 0, 2) && digit(text, at + 2, 16) >= 0) {
                radix = 16;
                at += 2;
            }
        }
        int first = at;
        long value = 0;
        long limit = Long.divideUnsigned(-1L, radix);
        for (int digit = digit(text, at, radix); digit >= 0; digit = digit(text, ++at, radix)) {
            if (Long.compareUnsigned(value, limit) > 0 || Long.compareUnsigned(value * radix, -1L - digit) > 0) {
                return null;
            }
            value = value * radix + digit;
        }
        return at == first ? null : new CNumber(text.startsWith("-") ? -value : value, text.substring(at));
    }

    /** Negative if there is none; digits of other scripts are none. */
    private static int digit(String text, int at, int radix) {
        return at < text.length() && text.charAt(at) < 0x80 ? Character.digit(text.charAt(at), radix) : -1;
    }
}
