package org.scoutfs.format;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Why the agent has given up a user's request for a file: the value of the {@linkplain Marks mark} {@link #NAME}. A new
 * request removes it. Users read it, so it names neither paths nor stores; the agent's log has those.
 */
public enum FailureMark {
    LOST("not staged: the archive has no sound copy; ask the administrator"),
    TOO_LARGE("not staged: it is larger than the room on the data device"),
    STAGE_REFUSED("not staged: the volume refuses the contents; ask the administrator"),
    NEVER_RELEASED("not released: a rule kept it online"),
    PINNED("not released: it was pinned"),
    PIN_TOO_LARGE("its pin has ended: the file has grown beyond the limit for pins"),
    IN_USE("not released: it is being executed"),
    WRONG_SUM("not released: it does not have the SHA-256 that was given for it"),
    RELEASE_REFUSED("not released: its copy could not be confirmed; ask the administrator"),
    TOO_FEW_COPIES("not released: it has too few lasting copies; the administrator can add a store, or run 'scoutfs"
            + " archive settings --min-copies 1' unless a rule sets the number");

    public static final String NAME = Marks.PLAIN + "failed";

    private final String text;

    FailureMark(String text) {
        this.text = text;
    }

    /** Null if there is no value, or an unknown one. */
    public static @Nullable FailureMark parse(@Nullable String value) {
        if (value == null) {
            return null;
        }
        for (FailureMark failure : values()) {
            if (failure.value().equals(value)) {
                return failure;
            }
        }
        return null;
    }

    public String value() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** For the user. */
    public String text() {
        return text;
    }
}
