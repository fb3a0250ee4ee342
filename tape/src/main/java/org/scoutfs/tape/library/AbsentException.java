package org.scoutfs.tape.library;

import java.io.IOException;

/** A cartridge cannot be mounted until a person has acted. */
public final class AbsentException extends IOException {
    private static final long serialVersionUID = 1;

    private final String barcode;

    private final boolean outside;

    public AbsentException(String barcode, String message) {
        this(barcode, message, false);
    }

    AbsentException(String barcode, String message, boolean outside) {
        super(message);
        this.barcode = barcode;
        this.outside = outside;
    }

    /** Returns whether the cartridge is not in the library at all, rather than stuck or in the wrong slot. */
    public boolean isOutside() {
        return outside;
    }

    /** Returns the barcode of the cartridge, or an empty string if any cartridge was acceptable. */
    public String barcode() {
        return barcode;
    }
}
