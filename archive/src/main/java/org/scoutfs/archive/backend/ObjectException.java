package org.scoutfs.archive.backend;

import java.io.IOException;

/**
 * A failure of one object while the storage works, so work on other objects continues. Any other {@link IOException}
 * means that the store is down.
 */
public abstract class ObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    protected ObjectException(String message) {
        super(message);
    }
}
