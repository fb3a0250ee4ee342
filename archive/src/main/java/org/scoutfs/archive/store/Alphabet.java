package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The ASCII characters that a part of a name may have. */
final class Alphabet {
    private final boolean[] allowed = new boolean[1 << Byte.SIZE];

    Alphabet(String characters) {
        characters.chars().forEach(character -> allowed[character] = true);
    }

    boolean containsAll(String text) {
        for (byte next : text.getBytes(UTF_8)) {
            if (!allowed[next & 0xff]) {
                return false;
            }
        }
        return true;
    }
}
