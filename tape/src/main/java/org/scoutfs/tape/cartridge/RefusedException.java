package org.scoutfs.tape.cartridge;

import java.io.IOException;

/** The cartridge is not what the operation needs. Nothing was written, and a retry does not help. */
public final class RefusedException extends IOException {
    private static final long serialVersionUID = 1;

    /** Why the cartridge was refused. */
    public enum Reason {
        BLANK,
        FOREIGN_DATA,
        OTHER_STORE,
        UNKNOWN_VERSION,
        /** Labelling was interrupted before the filemark. The same store may label the cartridge again. */
        TORN_LABEL,
        ALREADY_LABELLED,
        /** The cartridge is another one of the same store, or was relabelled. */
        OTHER_LABELLING,
        WRITE_PROTECTED,
        /** The cartridge has partitions, and only the first would be used. */
        PARTITIONED,
        /** A tar file is not where the caller expects it, or has a different length. */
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
