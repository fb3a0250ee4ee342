package org.scoutfs.archive.backend.s3;

import java.io.IOException;

/**
 * The server has answered a request with an error. The message is for administrators; the code and the status are for
 * callers that handle particular errors.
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

    /** Returns the S3 error code, such as {@code NoSuchKey}; empty if the answer had none. */
    String code() {
        return code;
    }

    /** Returns the HTTP status. */
    int status() {
        return status;
    }

    /** Whether the server is failing or too busy, regardless of what the request was about. */
    boolean isOverload() {
        return S3Failure.isRetryable(status, code);
    }

    /** Whether the server does not support the request or one of its headers. Google reports that with status 400. */
    boolean isUnsupported() {
        return status == 501 || status == 405 || code.equals("NotImplemented");
    }

    /** Whether the object does not exist. Answers to HEAD have no error code, so a plain status 404 counts too. */
    boolean isMissingObject() {
        return code.equals("NoSuchKey") || code.isEmpty() && status == 404;
    }

    /**
     * Whether the condition of a request failed: the object exists, does not exist, has changed, or is being changed
     * right now.
     */
    boolean isConditionFailed() {
        return status == 412 || status == 304 || code.equals("ConditionalRequestConflict") || isMissingObject();
    }
}
