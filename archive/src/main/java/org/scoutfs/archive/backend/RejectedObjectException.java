package org.scoutfs.archive.backend;

/** The storage works, but refuses one object or cannot make it durable, for example because it is too large. */
public final class RejectedObjectException extends ObjectException {
    private static final long serialVersionUID = 1L;

    public RejectedObjectException(String message) {
        super(message);
    }
}
