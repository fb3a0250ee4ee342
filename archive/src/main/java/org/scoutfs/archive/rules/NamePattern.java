package org.scoutfs.archive.rules;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A case-sensitive pattern for one file name, created by {@link PatternParser}. It matches if one of its alternatives
 * does. Immutable.
 *
 * @param alternatives one for each combination of the choices in the pattern's braces
 */
record NamePattern(List<List<Sign>> alternatives) {
    static final NamePattern ANY = new NamePattern(List.of(List.of(new Star())));

    /** One element of a pattern. */
    sealed interface Sign {}

    /** Matches any number of characters. */
    record Star() implements Sign {}

    /** Matches exactly this code point. */
    record Letter(int code) implements Sign {}

    /** Matches one character that is in one of the ranges or, if negated, in none of them. */
    record Choice(boolean negated, List<Range> ranges) implements Sign {
        static final Choice ANY_LETTER = new Choice(true, List.of());

        boolean has(int code) {
            return negated != ranges.stream().anyMatch(range -> code >= range.first && code <= range.last);
        }
    }

    /** The code points from the first to the last, both included. */
    record Range(int first, int last) {}

    /** Tests whether a pattern element other than a star matches the input at an index. */
    @FunctionalInterface
    private interface Elements {
        boolean fit(Sign sign, int index);
    }

    /**
     * Returns whether a name matches. For any name, the time is at most proportional to the length of the pattern times
     * that of the name.
     */
    boolean matches(String name) {
        int[] codes = name.codePoints().toArray();
        return fits(codes.length, (sign, i) -> has(sign, codes[i]));
    }

    /**
     * Returns true only if this pattern matches every name that the other matches. It may return false although that is
     * the case.
     */
    boolean covers(NamePattern other) {
        return other.alternatives.stream()
                .allMatch(signs -> fits(signs.size(), (sign, i) -> includes(sign, signs.get(i))));
    }

    /** Returns the only name that this pattern matches, or null if it has wildcards or alternatives. */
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

    /**
     * Matches one alternative against the input. After a mismatch, the last star consumes one more element; earlier
     * stars never need to be retried.
     */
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
