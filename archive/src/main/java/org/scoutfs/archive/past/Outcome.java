package org.scoutfs.archive.past;

/** Which contents a restored file gets. */
public enum Outcome {
    /** The file gets exactly the contents that it had in the state. */
    EXACT(""),
    EARLIER_VERSION("the store has only an earlier version of it"),
    INTERIM("the store has only an interim copy, which was read while the file was in use or lacks its given checksum"),
    EARLIER_FILE("the store has nothing of it, so this is the last file that had its name before"),
    /**
     * The copy is known to be damaged without reading it. The file keeps its records, since the store may be repaired.
     */
    DAMAGED("its copy in the store is damaged or missing"),
    /** The contents are in a missing store. The file keeps its records, and can be read when that store is back. */
    ABSENT("its contents are in a store that is missing"),
    UNFILLED("the store had none of its contents yet, or a rule keeps it out of the archive");

    private final String text;

    Outcome(String text) {
        this.text = text;
    }

    /** Returns the reason for this outcome, to be printed after the file's name. */
    public String text() {
        return text;
    }

    /** Returns whether the file gets contents that are readable, as far as is known. */
    boolean isFilled() {
        return this != DAMAGED && this != ABSENT && this != UNFILLED;
    }
}
