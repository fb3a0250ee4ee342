package org.scoutfs.tape.cartridge;

import java.io.IOException;

/** The cartridge is not what the operation needs. Nothing was written, and to try again does not help. */
public final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    /** What was found. */
    public enum Reason {
        BLANK,
        FOREIGN_DATA,
        OTHER_STORE,
        UNKNOWN_VERSION,
        /** Labelling was cut short before the filemark. The same store may label it again. */
        TORN_LABEL,
        ALREADY_LABELLED,
        /** Another cartridge of the store, or the same one labelled anew. */
        OTHER_LABELLING,
        WRITE_PROTECTED,
        /** Only its first partition would be used. */
        PARTITIONED,
        /** An archive is not where the caller says it is, or has another length. */
        ARCHIVE_MISSING
    }

    private final Reason reason;

    RefusedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
