package org.scoutfs.app.status;

import org.scoutfs.libc.ShownText;

/**
 * Puts a page together. Texts go in through the places of a markup, and nothing is left of them that a browser takes
 * for a part of the page; the markup is always a literal of this program.
 */
final class Html {
    private static final String PLACE = "{}";

    private final StringBuilder page = new StringBuilder(16_384);

    /** @param texts for each <code>{}</code> in the markup, which may stand within an attribute in double quotes */
    Html add(String markup, Object... texts) {
        int from = 0;
        for (Object text : texts) {
            int at = markup.indexOf(PLACE, from);
            page.append(markup, from, at).append(escaped(text.toString()));
            from = at + PLACE.length();
        }
        page.append(markup, from, markup.length());
        return this;
    }

    /** Numbers with their units, which stay on one line. */
    static String amount(String text) {
        return text.replace(' ', '\u00a0');
    }

    /** Control characters, and bytes that are no part of UTF-8, are shown as {@code \xNN}: a page may not have them. */
    private static String escaped(String text) {
        StringBuilder to = new StringBuilder(text.length() + 16);
        ShownText.of(text).codePoints().forEach(c -> {
            switch (c) {
                case '&' -> to.append("&amp;");
                case '<' -> to.append("&lt;");
                case '>' -> to.append("&gt;");
                case '"' -> to.append("&quot;");
                case '\'' -> to.append("&#39;");
                default -> to.appendCodePoint(c);
            }
        });
        return to.toString();
    }

    @Override
    public String toString() {
        return page.toString();
    }
}
