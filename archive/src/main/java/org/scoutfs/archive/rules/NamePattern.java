package org.scoutfs.archive.rules;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A pattern for one name. It fits if one of its alternatives does, and letter case counts. {@link PatternParser} makes
 * it. Immutable.
 *
 * @param alternatives one for each choice among the braces of the pattern
 */
record NamePattern(List<List<Sign>> alternatives) {
    static final NamePattern ANY = new NamePattern(List.of(List.of(new Star())));

    /** One element of a pattern. */
    sealed interface Sign {}

    /** Stands for any number of characters. */
    record Star() implements Sign {}

    /** Stands for exactly this code point. */
    record Letter(int code) implements Sign {}

    /** Stands for one character that is in one of the ranges, or in none of them if it is negated. */
    record Choice(boolean negated, List<Range> ranges) implements Sign {
        static final Choice ANY_LETTER = new Choice(true, List.of());

        boolean has(int code) {
            return negated != ranges.stream().anyMatch(range -> code >= range.first && code <= range.last);
        }
    }

    /** The code points from the first to the last, both included. */
    record Range(int first, int last) {}

    /** Says whether a sign other than a star fits one element of a sequence. */
    @FunctionalInterface
    private interface Elements {
        boolean fit(Sign sign, int index);
    }

    /** Takes time in proportion to the product of both lengths, whatever the name is. */
    boolean matches(String name) {
        int[] codes = name.codePoints().toArray();
        return fits(codes.length, (sign, i) -> has(sign, codes[i]));
    }

    /** Returns true only if this fits each name that the other fits. It may miss such a case. */
    boolean covers(NamePattern other) {
        return other.alternatives.stream()
                .allMatch(signs -> fits(signs.size(), (sign, i) -> includes(sign, signs.get(i))));
    }

    /** Returns the only name that this fits, or null if it has wildcards or alternatives. */
    @Nullable
    String onlyName() {
        StringBuilder name = new StringBuilder();
        for (Sign sign : alternatives.getFirst()) {
            if (!(sign instanceof Letter letter)) {
                return null;
            }
            name.appendCodePoint(letter.code);
        }
        return alternatives.size() == 1 ? name.toString() : null;
    }

    private static boolean has(Sign sign, int code) {
        return sign instanceof Letter letter ? letter.code == code : sign instanceof Choice choice && choice.has(code);
    }

    private static boolean includes(Sign sign, Sign other) {
        return switch (other) {
            case Letter letter -> has(sign, letter.code);
            case Choice _ -> sign.equals(other) || sign.equals(Choice.ANY_LETTER);
            case Star _ -> false;
        };
    }

    private boolean fits(int length, Elements elements) {
        for (List<Sign> signs : alternatives) {
            if (fits(signs, length, elements)) {
                return true;
            }
        }
        return false;
    }

    /** After a mismatch, the last star takes one more element. Earlier stars never have to. */
    private static boolean fits(List<Sign> signs, int length, Elements elements) {
        int at = 0;
        int star = -1;
        int retry = 0;
        for (int i = 0; i < length; ) {
            if (at < signs.size() && signs.get(at) instanceof Star) {
                star = at++;
                retry = i;
            } else if (at < signs.size() && elements.fit(signs.get(at), i)) {
                at++;
                i++;
            } else if (star >= 0) {
                at = star + 1;
                i = ++retry;
            } else {
                return false;
            }
        }
        return signs.subList(at, signs.size()).stream().allMatch(Star.class::isInstance);
    }
}
