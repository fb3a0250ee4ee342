package org.scoutfs.common.command;

import org.scoutfs.common.value.BadValue;

/**
 * What a person needs to know besides the line of the reference's command: which argument was not taken, and what would
 * have been. Travels as the cause of a failure.
 */
public final class Advice extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param sentence without a full stop */
    public Advice(String sentence) {
        super(sentence, null, false, false);
    }

    /** That of a failure; empty if there is none. */
    public static String of(Throwable failure) {
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof Advice advice) {
                return String.valueOf(advice.getMessage());
            }
            if (at instanceof BadValue bad) {
                return "expected " + bad.expected();
            }
        }
        return "";
    }
}
