package org.scoutfs.archive.tape;

import java.io.IOException;

/** A store has no cartridge in its library that it could write on. */
public final class NoCartridgeException extends IOException {
    private static final long serialVersionUID = 1L;

    NoCartridgeException(String message) {
        super(message);
    }
}
