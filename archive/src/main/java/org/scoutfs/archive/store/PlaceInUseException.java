package org.scoutfs.archive.store;

import java.io.IOException;

/** Something is already where a new store was to be. */
public final class PlaceInUseException extends IOException {
    private static final long serialVersionUID = 1;

    public PlaceInUseException(String message) {
        super(message);
    }
}
