package org.scoutfs.archive.backend;

/** An object is missing, or its contents do not match its name. Retrying does not help: the store needs a repair. */
public sealed class DamagedObjectException extends ObjectException permits LaterFormatException {
    private static final long serialVersionUID = 1L;

    public DamagedObjectException(String message) {
        super(message);
    }
}
