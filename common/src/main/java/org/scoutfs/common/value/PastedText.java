package org.scoutfs.common.value;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.scoutfs.libc.NameText;

/**
 * Text as people paste and save it: with no-break spaces from a web page, line ends and a byte order mark from Windows,
 * dashes and quotes from a word processor. Where only ASCII means anything, as in numbers, what cannot be seen is left
 * out of account; where any character may be meant, as in names, a message tells which one it is.
 */
public final class PastedText {
    private static final char BYTE_ORDER_MARK = '\ufeff';
    private static final int CONTEXT = 24;

    private PastedText() {}

    /**
     * The text of a file that a person may have saved with any editor; bytes that are no UTF-8 as {@link NameText} has
     * them.
     */
    public static String decode(byte[] bytes) {
        if (startsWith(bytes, 0xff, 0xfe)) {
            return rest(bytes, 2, StandardCharsets.UTF_16LE);
        }
        if (startsWith(bytes, 0xfe, 0xff)) {
            return rest(bytes, 2, StandardCharsets.UTF_16BE);
        }
        return NameText.decode(
                startsWith(bytes, 0xef, 0xbb, 0xbf) ? Arrays.copyOfRange(bytes, 3, bytes.length) : bytes);
    }

    private static boolean startsWith(byte[] bytes, int... start) {
        for (int i = 0; i < start.length; i++) {
            if (i >= bytes.length || Byte.toUnsignedInt(bytes[i]) != start[i]) {
                return false;
            }
        }
        return true;
    }

    private static String rest(byte[] bytes, int from, Charset charset) {
        return new String(bytes, from, bytes.length - from, charset);
    }

    /** Without blanks and anything else that cannot be seen at both ends. */
    public static String strip(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    /** With a plain blank for every character that cannot be seen. */
    public static String withPlainBlanks(String text) {
        StringBuilder plain = new StringBuilder(text);
        for (int i = 0; i < plain.length(); i++) {
            if (isBlank(plain.charAt(i))) {
                plain.setCharAt(i, ' ');
            }
        }
        return plain.toString();
    }

    /** Whether nothing of it can be seen: blanks of any kind, control and format characters. */
    private static boolean isBlank(char c) {
        return switch (Character.getType(c)) {
            case Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.CONTROL,
                    Character.FORMAT -> true;
            default -> false;
        };
    }

    /**
     * What looks like something else in a text, such as {@code there is a no-break space (U+00A0) after '/mnt'}; empty
     * if nothing does. Plain blanks, tabs and newlines do not.
     */
    public static String remark(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (isMisleading(c)) {
                return String.format(Locale.ROOT, "there is %s (U+%04X) %s", name(c), (int) c, place(text, i));
            }
        }
        return "";
    }

    /** A text with its {@link #remark} behind it. */
    public static String explained(String text) {
        String remark = remark(text);
        return remark.isEmpty() ? text : text + " (" + remark + ")";
    }

    private static boolean isMisleading(char c) {
        if (c == ' ' || c == '\t' || c == '\n') {
            return false;
        }
        return isBlank(c)
                || switch (Character.getType(c)) {
                    case Character.DASH_PUNCTUATION -> c != '-';
                    case Character.INITIAL_QUOTE_PUNCTUATION, Character.FINAL_QUOTE_PUNCTUATION -> true;
                    default -> c == '\u201a' || c == '\u201e' || c == '\u2212';
                };
    }

    private static String name(char c) {
        return switch (c) {
            case BYTE_ORDER_MARK -> "a byte order mark";
            case '\r' -> "a carriage return, as Windows ends lines,";
            default -> {
                String name = String.valueOf(Character.getName(c)).toLowerCase(Locale.ROOT);
                yield ("aeiou".indexOf(name.charAt(0)) < 0 ? "a " : "an ") + name;
            }
        };
    }

    private static String place(String text, int at) {
        int from = at;
        while (from > 0 && at - from < CONTEXT && isOrdinary(text.charAt(from - 1))) {
            from--;
        }
        if (from < at) {
            return "after '" + text.substring(from, at) + "'";
        }
        int to = at + 1;
        while (to < text.length() && to - at <= CONTEXT && isOrdinary(text.charAt(to))) {
            to++;
        }
        return to > at + 1 ? "before '" + text.substring(at + 1, to) + "'" : "in it";
    }

    private static boolean isOrdinary(char c) {
        return c != '\'' && c != '"' && c != ' ' && !isBlank(c) && !isMisleading(c);
    }
}
