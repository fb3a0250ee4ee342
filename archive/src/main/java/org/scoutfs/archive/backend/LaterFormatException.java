package org.scoutfs.archive.backend;

/** An object has a format that only a later release knows. It cannot be used, and must not be given up. */
public final class LaterFormatException extends DamagedObjectException {
    private static final long serialVersionUID = 1L;

    public LaterFormatException(String message) {
        super(message);
    }
}
