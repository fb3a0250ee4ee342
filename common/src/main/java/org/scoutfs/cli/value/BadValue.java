package org.scoutfs.cli.value;

import picocli.CommandLine.TypeConversionException;

/**
 * A value on the command line that cannot be what it should: the line that the reference's commands print for it, and
 * what would be right.
 */
public final class BadValue extends TypeConversionException {
    private static final long serialVersionUID = 1L;

    private final String expected;

    /** @param expected completes "expected ..." */
    public BadValue(String message, String expected) {
        super(message);
        this.expected = expected;
    }

    public String expected() {
        return expected;
    }
}
