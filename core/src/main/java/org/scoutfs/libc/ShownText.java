package org.scoutfs.libc;

/**
 * Text that users choose (names of files, of processes), made fit for a line of a log or a place on a terminal: nothing
 * in it ends the line, moves the cursor or turns the direction of writing.
 */
public final class ShownText {
    private ShownText() {}

    /**
     * With everything that cannot be seen spelled out: {@code \n} as {@code \x0a}, a byte that is not UTF-8 as
     * {@code \xff}. A second call changes nothing more, so text may pass several places that guard it.
     *
     * @param text as {@link NameText} decodes names
     */
    public static String of(String text) {
        return spelledOut(text, "");
    }

    /** Works like {@link #of} for text that has its own layout: newlines and tabs stay. */
    public static String ofLines(String text) {
        return spelledOut(text, "\n\t");
    }

    private static String spelledOut(String text, String kept) {
        StringBuilder shown = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            i += Character.charCount(c);
            if (isVisible(c) || kept.indexOf(c) >= 0) {
                shown.appendCodePoint(c);
            } else if (Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE) {
                shown.append("\\x%02x".formatted(c & 0xff));
            } else {
                shown.append("\\u{%x}".formatted(c));
            }
        }
        return shown.toString();
    }

    /** Returns whether a terminal shows a character as itself. */
    public static boolean isVisible(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.SURROGATE,
                    Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }

    /** Returns text as one argument of a command that a message advises: in quotes, if a shell would interpret it. */
    public static String asArgument(String text) {
        return text.matches("[\\p{L}\\p{N}_./:@%+=,-]+") ? text : "'" + text.replace("'", "'\"'\"'") + "'";
    }
}
