package org.scoutfs.app.control;

import java.util.regex.Pattern;

/** How the control files of a daemon name a process. A page for everybody has to leave that out. */
public final class ProcessPhrase {
    private static final Pattern FORM = Pattern.compile(" by .* \\(process [0-9]+\\)");

    private ProcessPhrase() {}

    /** Returns the phrase with a space before it. */
    public static String of(String program, long pid) {
        return " by " + program + " (process " + pid + ")";
    }

    public static String removedFrom(String text) {
        return FORM.matcher(text).replaceFirst("");
    }
}
