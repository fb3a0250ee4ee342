package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.WallTime;

/**
 * A line of a label, header or index: a word, followed by {@code key=value} pairs separated by spaces. Values are
 * printable ASCII, with {@code %XX} for other bytes. Unknown keys are ignored; any other error throws an
 * IllegalArgumentException.
 */
final class Line {
    private static final HexFormat HEX = HexFormat.of();

    private final String word;
    private final Map<String, String> values = new HashMap<>();

    Line(String text) {
        String[] fields = text.split(" ", -1);
        word = fields[0];
        for (int i = 1; i < fields.length; i++) {
            int equals = fields[i].indexOf('=');
            if (equals > 0) {
                values.put(fields[i].substring(0, equals), fields[i].substring(equals + 1));
            }
        }
    }

    boolean is(String expected) {
        return word.equals(expected);
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    /** Returns the unescaped value of a key, with one character for each byte. */
    String bytes(String key) {
        String value = values.get(key);
        if (value == null) {
            throw new IllegalArgumentException("a line lacks " + key);
        }
        StringBuilder bytes = new StringBuilder(value.length());
        int at = 0;
        while (at < value.length()) {
            boolean escaped = value.charAt(at) == '%' && at + 3 <= value.length();
            bytes.append(escaped ? (char) HexFormat.fromHexDigits(value, at + 1, at + 3) : value.charAt(at));
            at += escaped ? 3 : 1;
        }
        return bytes.toString();
    }

    String text(String key) {
        return new String(bytes(key).getBytes(ISO_8859_1), UTF_8);
    }

    @Nullable
    String textOrNull(String key) {
        return has(key) ? text(key) : null;
    }

    long number(String key) {
        return Long.parseUnsignedLong(bytes(key));
    }

    int smallNumber(String key) {
        return Integer.parseUnsignedInt(bytes(key));
    }

    long id(String key) {
        return HexFormat.fromHexDigitsToLong(bytes(key));
    }

    WallTime time(String key) {
        String[] halves = bytes(key).split("\\.", -1);
        if (halves.length != 2) {
            throw new IllegalArgumentException(key + " is not a valid time");
        }
        return new WallTime(Long.parseLong(halves[0]), Integer.parseInt(halves[1]));
    }

    static String ofId(long id) {
        return HEX.toHexDigits(id);
    }

    /**
     * Formats a time as seconds, a dot, and the nanoseconds that are added to them (also if the seconds are negative).
     */
    static String ofTime(WallTime time) {
        return time.seconds() + "." + padded(time.nanos(), 9);
    }

    static String ofText(String text) {
        return escape(new String(text.getBytes(UTF_8), ISO_8859_1));
    }

    static String padded(int number, int digits) {
        String text = Integer.toString(number);
        return "0".repeat(Math.max(0, digits - text.length())) + text;
    }

    static String escape(String latin1) {
        StringBuilder text = new StringBuilder(latin1.length());
        for (int i = 0; i < latin1.length(); i++) {
            char c = latin1.charAt(i);
            if (c > ' ' && c < 0x7f && c != '%') {
                text.append(c);
            } else {
                text.append('%').append(HEX.toHexDigits((byte) c));
            }
        }
        return text.toString();
    }
}
