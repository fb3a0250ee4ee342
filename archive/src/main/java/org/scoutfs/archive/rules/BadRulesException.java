package org.scoutfs.archive.rules;

/** The text of the rules is invalid. The message gives the line number and the cause. */
public final class BadRulesException extends Exception {
    private static final long serialVersionUID = 1L;

    BadRulesException(int line, String cause) {
        super("line " + line + ": " + cause);
    }
}
