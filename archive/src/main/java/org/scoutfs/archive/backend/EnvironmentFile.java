package org.scoutfs.archive.backend;

import java.util.HashMap;
import java.util.Map;
import org.scoutfs.common.value.PastedText;

/**
 * Parses a file of variables as systemd's {@code EnvironmentFile=} does: systemd.exec(5).
 *
 * <pre>
 * # a comment, as is a line that begins with ; or has no =
 * A = blanks at the ends go, "quotes" and # inside stay, \\ is one backslash
 * B='all stays as it is'
 * C="a backslash only counts before \" \\ \` \$ and the end of a line"
 * </pre>
 */
final class EnvironmentFile {
    private final String text;
    private int at;

    private EnvironmentFile(String text) {
        this.text = text;
    }

    /** Returns the variables by name. If a name is assigned several times, the last assignment counts. */
    static Map<String, String> parse(byte[] bytes) {
        return new EnvironmentFile(PastedText.decode(bytes).replaceAll("\r\n?", "\n") + "\n").variables();
    }

    private Map<String, String> variables() {
        Map<String, String> variables = new HashMap<>();
        while (at < text.length()) {
            int end = text.indexOf('\n', at);
            String line = text.substring(at, end);
            int equals = line.indexOf('=');
            if (equals < 0 || line.strip().startsWith("#") || line.strip().startsWith(";")) {
                at = end + 1;
            } else {
                at += equals + 1;
                variables.put(line.substring(0, equals).strip(), value());
            }
        }
        return variables;
    }

    /** Reads a value up to the end of the line. Quotes and backslashes may continue it on the next lines. */
    private String value() {
        StringBuilder value = new StringBuilder();
        while (at < text.length()) {
            char next = text.charAt(at);
            if (isBlank(next)) {
                at++;
            } else if (next == '\'' || next == '"') {
                at++;
                addQuoted(next, value);
            } else {
                addUnquoted(value);
                break;
            }
        }
        return value.toString();
    }

    private void addQuoted(char quote, StringBuilder value) {
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == quote) {
                return;
            }
            if (quote == '"' && next == '\\' && "\"\\`$\n".indexOf(text.charAt(at)) >= 0) {
                addEscaped(value);
            } else {
                value.append(next);
            }
        }
    }

    private void addUnquoted(StringBuilder value) {
        int kept = value.length();
        while (at < text.length()) {
            char next = text.charAt(at++);
            if (next == '\n') {
                break;
            }
            if (next == '\\') {
                addEscaped(value);
            } else {
                value.append(next);
            }
            kept = isBlank(next) ? kept : value.length();
        }
        value.setLength(kept);
    }

    /** Adds the character after a backslash. There always is one, because the text ends with a newline. */
    private void addEscaped(StringBuilder value) {
        char next = text.charAt(at++);
        if (next != '\n') {
            value.append(next);
        }
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t';
    }
}
