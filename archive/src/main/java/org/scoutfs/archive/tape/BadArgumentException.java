package org.scoutfs.archive.tape;

import java.io.IOException;

/** A job was given a barcode or serial number that it cannot use. No device has failed. */
public final class BadArgumentException extends IOException {
    private static final long serialVersionUID = 1;

    public BadArgumentException(String message) {
        super(message);
    }
}
