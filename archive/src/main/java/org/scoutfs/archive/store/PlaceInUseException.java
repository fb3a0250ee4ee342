package org.scoutfs.archive.store;

import java.io.IOException;

/** The place for a new store is not empty, or overlaps the store's other place. */
public final class PlaceInUseException extends IOException {
    private static final long serialVersionUID = 1;

    public PlaceInUseException(String message) {
        super(message);
    }
}
