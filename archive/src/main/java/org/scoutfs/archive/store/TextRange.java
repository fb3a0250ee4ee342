package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * A part of a text that is being parsed. It works on an array, because a record is parsed several times for each file,
 * and the methods of String are slow until the second compiler has inlined them ({@code bench/run transfers --only
 * fresh small}).
 */
public final class TextRange {
    /** Any number with so many digits fits a long. */
    static final int SAFE_DIGITS = 18;

    private static final Pattern SURROGATE_PAIR = Pattern.compile("[\\x{10000}-\\x{10ffff}]");

    private final String text;
    private final byte[] characters;
    private final int from;
    private final int end;

    public TextRange(String text) {
        this(text, latin1(text), 0, text.length());
    }

    /** Returns one byte for each char. Those beyond Latin-1 become question marks, which no alphabet has. */
    private static byte[] latin1(String text) {
        byte[] bytes = text.getBytes(ISO_8859_1);
        return bytes.length == text.length()
                ? bytes
                : SURROGATE_PAIR.matcher(text).replaceAll("??").getBytes(ISO_8859_1);
    }

    private TextRange(String text, byte[] characters, int from, int end) {
        this.text = text;
        this.characters = characters;
        this.from = from;
        this.end = end;
    }

    public int length() {
        return end - from;
    }

    /** Returns the part between two positions in this range. */
    public TextRange slice(int start, int behind) {
        return new TextRange(text, characters, from + start, from + behind);
    }

    /** Returns what precedes the first separator; all of this range if it has none. */
    public TextRange before(char separator) {
        return slice(0, indexOf(separator, 0));
    }

    /** Returns what follows a result of {@link #before} and its separator; it is empty if there was no separator. */
    public TextRange after(TextRange first) {
        return new TextRange(text, characters, first.end < end ? first.end + 1 : end, end);
    }

    /** Returns the first position from {@code start} on that has a character; the length if there is none. */
    public int indexOf(char wanted, int start) {
        byte[] all = characters;
        int behind = end;
        int at = from + start;
        while (at < behind && all[at] != wanted) {
            at++;
        }
        return at - from;
    }

    /** Returns a number that only this text has, if that has up to eight Latin-1 characters and no NUL; else 0. */
    public long toWord() {
        if (end - from > Long.BYTES) {
            return 0;
        }
        long word = 0;
        for (int i = from; i < end; i++) {
            if (characters[i] == 0) {
                return 0;
            }
            word = word << Byte.SIZE | characters[i] & 0xff;
        }
        return word;
    }

    boolean startsWith(char first) {
        return from < end && characters[from] == first;
    }

    /** Whether this range is not empty, and has only characters of an alphabet. */
    boolean consistsOf(Alphabet alphabet) {
        return from < end && alphabet.containsAll(characters, from, end);
    }

    /** Parses a number as {@link HexFormat#fromHexDigitsToLong(CharSequence)} does. */
    public long hexToLong() {
        if (length() > 2 * Long.BYTES || !consistsOf(Alphabet.HEX)) {
            return HexFormat.fromHexDigitsToLong(toString());
        }
        long number = 0;
        for (int i = from; i < end; i++) {
            number = number << 4 | (characters[i] <= '9' ? characters[i] - '0' : characters[i] - 'a' + 10);
        }
        return number;
    }

    /** Parses a number as {@link Long#parseLong(String)} does. */
    public long toLong() {
        if (length() > SAFE_DIGITS || !consistsOf(Alphabet.DIGITS)) {
            return Long.parseLong(toString());
        }
        long number = 0;
        for (int i = from; i < end; i++) {
            number = 10 * number + characters[i] - '0';
        }
        return number;
    }

    @Override
    public String toString() {
        return text.substring(from, end);
    }
}
