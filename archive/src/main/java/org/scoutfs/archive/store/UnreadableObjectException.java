package org.scoutfs.archive.store;

import java.io.IOException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.error.Reason;

/**
 * The store answers, but one of its objects cannot be read now. The object may be sound, so a later attempt may
 * succeed.
 */
public final class UnreadableObjectException extends ObjectException {
    private static final long serialVersionUID = 1L;

    public UnreadableObjectException(String where, IOException cause) {
        super("object " + where + " cannot be read: " + Reason.of(cause));
        initCause(cause);
    }
}
