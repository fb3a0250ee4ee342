package org.scoutfs.app.metrics;

import org.scoutfs.libc.ShownText;

/** The labels of a sample as both formats write them, without braces. Values are users' text, with any bytes. */
record Labels(String text) {
    static final Labels NONE = new Labels("");

    /** @param value as {@link org.scoutfs.libc.NameText} decodes names */
    Labels with(String name, String value) {
        return new Labels((text.isEmpty() ? "" : text + ",") + name + "=\"" + escaped(value) + "\"");
    }

    /** Prometheus refuses a text with one byte that is not UTF-8, so what cannot be seen is spelled out. */
    private static String escaped(String value) {
        StringBuilder to = new StringBuilder();
        value.codePoints().forEach(c -> {
            switch (c) {
                case '\\' -> to.append("\\\\");
                case '"' -> to.append("\\\"");
                case '\n' -> to.append("\\n");
                default -> to.append(ShownText.of(Character.toString(c)).replace("\\", "\\\\"));
            }
        });
        return to.toString();
    }
}
