package org.scoutfs.app.bulk;

import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.past.Outcome;

/** What the user has to know about a name that has not failed. */
enum NameNote {
    CONTENTS("it differs from the archived file"),
    ATTRIBUTES("its owner or permissions differ"),
    XATTRS("its ACL or extended attributes differ"),
    LINKS("its hard links differ"),
    TIME("its time of change differs"),
    LATER("it came later"),
    MOVED("it came later"),
    CUT_LINK("the file that it replaces has other names, which keep that file"),
    MISSING("it is missing"),
    REPLACED("it differs from the archived file"),
    RESET("only its attributes differ"),
    TYPE("it is of another type than in the archive"),
    OUTDATED(Outcome.EARLIER_VERSION.text()),
    INTERIM(Outcome.INTERIM.text()),
    PREDECESSOR(Outcome.EARLIER_FILE.text()),
    RETENTION("it was under retention, which only root can set, and only on a ScoutFS volume of format 2");

    private final String text;

    NameNote(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    boolean isKept() {
        return this == CONTENTS || this == ATTRIBUTES || this == TYPE || this == XATTRS || this == TIME;
    }

    /** Returns what has happened to the name, or would. */
    String verb(boolean dryRun) {
        if (isKept() || this == LATER) {
            return dryRun ? "would keep" : "kept";
        }
        if (this == MOVED) {
            return dryRun ? "would move" : "moved";
        }
        return dryRun ? "would restore" : "restored";
    }

    /** Null for the contents that a file had, and if it gets none. */
    static @Nullable NameNote of(Outcome outcome) {
        return switch (outcome) {
            case EARLIER_VERSION -> OUTDATED;
            case INTERIM -> NameNote.INTERIM;
            case EARLIER_FILE -> PREDECESSOR;
            case EXACT, DAMAGED, ABSENT, UNFILLED -> null;
        };
    }
}
