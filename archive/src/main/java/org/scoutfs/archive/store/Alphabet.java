package org.scoutfs.archive.store;

/** The ASCII characters that a part of a name may have. */
final class Alphabet {
    static final Alphabet DIGITS = new Alphabet("0123456789");
    static final Alphabet HEX = new Alphabet("0123456789abcdef");

    private final boolean[] allowed = new boolean[1 << Byte.SIZE];

    Alphabet(String characters) {
        characters.chars().forEach(character -> allowed[character] = true);
    }

    boolean containsAll(byte[] text, int from, int end) {
        for (int i = from; i < end; i++) {
            if (!allowed[text[i] & 0xff]) {
                return false;
            }
        }
        return true;
    }
}
