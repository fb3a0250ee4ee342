package org.scoutfs.archive.store;

/** The ASCII characters that a part of a name may have. */
final class Alphabet {
    static final Alphabet DIGITS = new Alphabet("0123456789");

    private final boolean[] allowed = new boolean[1 << Byte.SIZE];

    Alphabet(String characters) {
        characters.chars().forEach(character -> allowed[character] = true);
    }

    boolean containsAll(char[] text, int from, int end) {
        for (int i = from; i < end; i++) {
            if (text[i] >= allowed.length || !allowed[text[i]]) {
                return false;
            }
        }
        return true;
    }
}
