package org.scoutfs.archive.store;

/**
 * A part of a text that is being parsed. It works on an array, because a record is parsed several times for each file,
 * and the methods of String are slow until the second compiler has inlined them ({@code bench/run transfers --only
 * fresh small}).
 */
public final class TextRange {
    /** Any number with so many digits fits a long. */
    static final int SAFE_DIGITS = 18;

    private final String text;
    private final char[] characters;
    private final int from;
    private final int end;

    public TextRange(String text) {
        this(text, text.toCharArray(), 0, text.length());
    }

    private TextRange(String text, char[] characters, int from, int end) {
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
        int at = from;
        while (at < end && characters[at] != separator) {
            at++;
        }
        return new TextRange(text, characters, from, at);
    }

    /** Returns what follows a result of {@link #before} and its separator; it is empty if there was no separator. */
    public TextRange after(TextRange first) {
        return new TextRange(text, characters, first.end < end ? first.end + 1 : end, end);
    }

    boolean startsWith(char first) {
        return from < end && characters[from] == first;
    }

    /** Whether this range is not empty, and has only characters of an alphabet. */
    boolean consistsOf(Alphabet alphabet) {
        return from < end && alphabet.containsAll(characters, from, end);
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
