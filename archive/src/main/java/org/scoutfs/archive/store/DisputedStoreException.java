package org.scoutfs.archive.store;

import java.io.IOException;

/** The store can be read, but a clone or another volume claims it, so nothing may be released or destroyed. */
public final class DisputedStoreException extends IOException {
    private static final long serialVersionUID = 1L;

    public DisputedStoreException(String message) {
        super(message);
    }
}
