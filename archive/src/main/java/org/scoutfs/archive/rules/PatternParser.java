package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.rules.NamePattern.Choice;
import org.scoutfs.archive.rules.NamePattern.Letter;
import org.scoutfs.archive.rules.NamePattern.Range;
import org.scoutfs.archive.rules.NamePattern.Sign;
import org.scoutfs.archive.rules.NamePattern.Star;

/** Parses the text of a {@link NamePattern}. Each instance parses one text. */
final class PatternParser {
    private static final int MAX_ALTERNATIVES = 256;
    private static final int MAX_NESTING = 16;

    /** Which characters are special in a pattern. */
    enum Syntax {
        /** Only {@code *} and {@code ?} are special. Stored rules may have this syntax. */
        SIMPLE,
        /** Brackets, braces and the backslash are special, too. */
        SHELL
    }

    /** A text is not a valid pattern. The message continues a sentence that begins with that text. */
    static final class BadPatternException extends Exception {
        private static final long serialVersionUID = 1L;

        private BadPatternException(String cause) {
            super(cause);
        }
    }

    private final int[] codes;
    private final boolean shell;
    private int at;

    private PatternParser(String text, Syntax syntax) {
        this.codes = text.codePoints().toArray();
        this.shell = syntax == Syntax.SHELL;
    }

    static NamePattern parse(String text, Syntax syntax) throws BadPatternException {
        return new NamePattern(new PatternParser(text, syntax).sequence(0));
    }

    /**
     * Returns whether a pattern means something else in the shell syntax than in the simple one, where only {@code *}
     * and {@code ?} are special.
     */
    static boolean dependsOnSyntax(String text) {
        return text.chars().anyMatch(c -> c == '[' || c == '{' || c == '\\');
    }

    private boolean isNext(char c) {
        return at < codes.length && codes[at] == c;
    }

    private boolean take(char c) {
        boolean found = isNext(c);
        at += found ? 1 : 0;
        return found;
    }

    /** Parses up to the end of the text or, within braces, to the end of one alternative. */
    private List<List<Sign>> sequence(int nesting) throws BadPatternException {
        List<List<Sign>> all = List.of(new ArrayList<>());
        while (at < codes.length && (nesting == 0 || !(isNext(',') || isNext('}')))) {
            if (shell && take('{')) {
                all = combine(all, braces(nesting + 1));
            } else {
                Sign sign = sign();
                all.forEach(signs -> signs.add(sign));
            }
        }
        return all;
    }

    private static List<List<Sign>> combine(List<List<Sign>> heads, List<List<Sign>> tails) throws BadPatternException {
        if ((long) heads.size() * tails.size() > MAX_ALTERNATIVES) {
            throw new BadPatternException("has more than " + MAX_ALTERNATIVES + " alternatives; use * or [...]");
        }
        List<List<Sign>> all = new ArrayList<>();
        for (List<Sign> head : heads) {
            for (List<Sign> tail : tails) {
                all.add(new ArrayList<>(head));
                all.getLast().addAll(tail);
            }
        }
        return all;
    }

    private List<List<Sign>> braces(int nesting) throws BadPatternException {
        if (nesting > MAX_NESTING) {
            throw new BadPatternException("has more than " + MAX_NESTING + " braces within each other");
        }
        List<List<Sign>> all = new ArrayList<>();
        int choices = 0;
        do {
            if (isNext(' ') && choices > 0) {
                throw new BadPatternException("has a blank after a comma; remove it, or write ? to match a blank");
            }
            all.addAll(sequence(nesting));
            choices++;
        } while (take(','));
        if (!take('}')) {
            throw new BadPatternException("has a { without a } in the same name; write [{] for the character itself");
        }
        if (choices == 1) {
            throw new BadPatternException(
                    "has braces without a comma; write {a,b} for alternatives, [1-9] for a range, or [{] for the"
                            + " character itself");
        }
        return all;
    }

    private Sign sign() throws BadPatternException {
        if (take('*')) {
            return new Star();
        }
        if (take('?')) {
            return Choice.ANY_LETTER;
        }
        return shell && take('[') ? brackets() : new Letter(letter());
    }

    private int letter() throws BadPatternException {
        if (shell && take('\\') && at == codes.length) {
            throw new BadPatternException("ends with a backslash; write two for the character itself");
        }
        return codes[at++];
    }

    /**
     * Parses a character class after its opening bracket. As in a shell, a ] at the beginning and a - at either end are
     * ordinary characters.
     */
    private Sign brackets() throws BadPatternException {
        boolean negated = take('!') || take('^');
        List<Range> ranges = new ArrayList<>();
        do {
            if (at == codes.length) {
                throw new BadPatternException("has a [ without a ]; write [[] for the character itself");
            }
            ranges.add(range());
        } while (!take(']'));
        return new Choice(negated, ranges);
    }

    private Range range() throws BadPatternException {
        if (isNext('[') && at + 1 < codes.length && codes[at + 1] == ':') {
            throw new BadPatternException("has a named class of characters; write ranges such as [0-9a-f]");
        }
        int first = letter();
        int last = at + 1 < codes.length && codes[at + 1] != ']' && take('-') ? letter() : first;
        if (last < first) {
            throw new BadPatternException("has a range that ends before it begins; write the lower character first");
        }
        return new Range(first, last);
    }
}
