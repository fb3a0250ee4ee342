package org.scoutfs.archive.storage;

/** The storage works, but does not take one object or cannot make it durable: it is too large, for instance. */
public final class RejectedObjectException extends ObjectException {
    private static final long serialVersionUID = 1L;

    public RejectedObjectException(String message) {
        super(message);
    }
}
