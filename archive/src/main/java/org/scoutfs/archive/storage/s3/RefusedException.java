package org.scoutfs.archive.storage.s3;

import java.io.IOException;

/**
 * The server has understood a request and does not carry it out. The message is for administrators; code and status are
 * for callers who expect some.
 */
final class RefusedException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String code;
    private final int status;

    RefusedException(String message, String code, int status, Throwable cause) {
        super(message, cause);
        this.code = code;
        this.status = status;
    }

    /** As S3 names it, such as {@code NoSuchKey}; empty if the answer had none. */
    String code() {
        return code;
    }

    /** Of HTTP. */
    int status() {
        return status;
    }

    /** The server fails or is too busy, whatever the request is about. */
    boolean isOverload() {
        return S3Failure.passes(status, code);
    }

    /** The server does not know the request, or one of its headers. Google says so with status 400. */
    boolean isUnsupported() {
        return status == 501 || status == 405 || code.equals("NotImplemented");
    }

    /** Answers to HEAD have no code. */
    boolean isMissingObject() {
        return code.equals("NoSuchKey") || code.isEmpty() && status == 404;
    }

    /**
     * An object is not as the request wanted it to be: it is there, is not there, has changed, or is just being
     * changed.
     */
    boolean isOtherThanExpected() {
        return status == 412 || status == 304 || code.equals("ConditionalRequestConflict") || isMissingObject();
    }
}
