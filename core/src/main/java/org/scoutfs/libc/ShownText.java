package org.scoutfs.libc;

/**
 * Text that users choose (names of files, of processes), made fit for a line of a log or a place on a terminal: nothing
 * in it ends the line, moves the cursor, turns the direction of writing or pretends to be something else.
 */
public final class ShownText {
    private ShownText() {}

    /**
     * With everything that cannot be seen spelled out: {@code \n} as {@code \x0a}, a byte that is not UTF-8 as
     * {@code \xff}, a backslash doubled.
     *
     * @param text as {@link NameText} decodes names
     */
    public static String of(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        text.codePoints().forEach(c -> {
            switch (Character.getType(c)) {
                case Character.SURROGATE -> shown.append("\\x%02x".formatted(c & 0xff));
                case Character.CONTROL -> shown.append("\\x%02x".formatted(c));
                case Character.FORMAT,
                        Character.LINE_SEPARATOR,
                        Character.PARAGRAPH_SEPARATOR,
                        Character.PRIVATE_USE,
                        Character.UNASSIGNED -> shown.append("\\u{%x}".formatted(c));
                default -> {
                    if (c == '\\') {
                        shown.append('\\');
                    }
                    shown.appendCodePoint(c);
                }
            }
        });
        return shown.toString();
    }

    /** Returns text as one argument of a command that a message advises: in quotes, if a shell would interpret it. */
    public static String asArgument(String text) {
        return text.matches("[\\p{L}\\p{N}_./:@%+=,-]+") ? text : "'" + text.replace("'", "'\"'\"'") + "'";
    }
}
