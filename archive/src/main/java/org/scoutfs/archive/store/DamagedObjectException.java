package org.scoutfs.archive.store;

import org.scoutfs.archive.storage.ObjectException;

/** An object is missing or is not what its name says. Nothing but a repair of the store helps: repeating does not. */
public sealed class DamagedObjectException extends ObjectException permits MissingObjectException {
    private static final long serialVersionUID = 1L;

    public DamagedObjectException(String message) {
        super(message);
    }
}
