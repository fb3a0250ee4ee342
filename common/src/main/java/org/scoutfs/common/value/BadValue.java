package org.scoutfs.common.value;

import java.util.List;
import picocli.CommandLine.TypeConversionException;

/**
 * A value on the command line that cannot be what it should: the line that the reference's commands print for it, and
 * what would be right.
 */
public final class BadValue extends TypeConversionException {
    private static final long serialVersionUID = 1L;

    private final String[] lines;
    private final String expected;

    /** @param expected completes "expected ..." */
    public BadValue(String message, String expected) {
        this(List.of(message), expected);
    }

    public BadValue(List<String> lines, String expected) {
        super(String.join("\n", lines));
        this.lines = lines.toArray(String[]::new);
        this.expected = expected;
    }

    /** The lines of the message. A newline within one of them is a part of the value. */
    public List<String> lines() {
        return List.of(lines);
    }

    public String expected() {
        return expected;
    }
}
