package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.backend.RetriedRequests;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Classifies the exceptions of Amazon's library for {@link RetriedRequests}. Callers get a {@link RefusedException} if
 * the server has answered, and a {@link RejectedObjectException} if the object is too large for the server.
 */
record S3Classifier(S3Reasons reasons) implements RetriedRequests.Classifier {
    @Override
    public RetriedRequests.Failure classify(String what, Exception thrown) {
        if (thrown instanceof AbortedException) {
            return new RetriedRequests.Failure(RetriedRequests.interrupted(what), false, 0);
        }
        if (thrown instanceof RuntimeException mistake && !(thrown instanceof SdkException)) {
            throw mistake;
        }
        S3Failure failure = S3Failure.of(thrown);
        return new RetriedRequests.Failure(report(what, failure), failure.isRetryable(), failure.retryAfterSeconds());
    }

    private IOException report(String what, S3Failure failure) {
        String message = "cannot " + what + ": " + reasons.of(failure);
        if (failure.isTooLarge()) {
            return new RejectedObjectException(message);
        }
        return failure.status() == 0
                ? new IOException(message, failure.cause())
                : new RefusedException(message, failure.code(), failure.status(), failure.cause());
    }
}
