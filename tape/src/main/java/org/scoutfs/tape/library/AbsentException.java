package org.scoutfs.tape.library;

import java.io.IOException;

/** A cartridge cannot be mounted until a person has acted. */
public final class AbsentException extends IOException {
    private static final long serialVersionUID = 1;

    private final String barcode;

    public AbsentException(String barcode, String message) {
        super(message);
        this.barcode = barcode;
    }

    /** Empty if any cartridge would have done. */
    public String barcode() {
        return barcode;
    }
}
