package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.storage.RejectedObjectException;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Sends requests, and sends them again if that may help: after pauses that grow, differ between hosts, and are at least
 * as long as the server asks for.
 */
final class S3Requests {
    private static final int MAX_TRIES = 9;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After this no request is sent again: the caller has its own ways to wait. */
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** For requests that must be answered soon, or are sent again anyway. */
    private static final int FEW_TRIES = 3;

    private static final long SHORT_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final S3Reasons reasons;
    private final HostClock clock;
    private final HostRandom random;
    private final int mostTries;
    private final long limitNanos;

    /** One request with its answer read to the end. */
    @FunctionalInterface
    interface Request<T> {
        T send() throws IOException;
    }

    S3Requests(S3Reasons reasons, HostClock clock, HostRandom random) {
        this(reasons, clock, random, MAX_TRIES, LIMIT_NANOS);
    }

    private S3Requests(S3Reasons reasons, HostClock clock, HostRandom random, int mostTries, long limitNanos) {
        this.reasons = reasons;
        this.clock = clock;
        this.random = random;
        this.mostTries = mostTries;
        this.limitNanos = limitNanos;
    }

    /** The same, giving up sooner. */
    S3Requests brief() {
        return new S3Requests(reasons, clock, random, FEW_TRIES, SHORT_LIMIT_NANOS);
    }

    /**
     * @param what completes "cannot ..."
     * @throws RefusedException if the server has answered, and will not answer otherwise soon
     * @throws RejectedObjectException if the object is too large for it
     */
    <T> T send(String what, Request<T> request) throws IOException {
        long begin = clock.nanoTime();
        for (int tries = 1; ; tries++) {
            S3Failure failure;
            try {
                return request.send();
            } catch (AbortedException e) {
                throw interrupted(what);
            } catch (SdkException | IOException e) {
                failure = S3Failure.of(e);
            }
            long pause = pause(tries, failure.retryAfterSeconds());
            if (!failure.passes() || tries >= mostTries || clock.nanoTime() + pause - begin > limitNanos) {
                throw exception(what, failure);
            }
            try {
                clock.sleep(pause);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw interrupted(what);
            }
        }
    }

    private long pause(int tries, long leastSeconds) {
        long longest = Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << (tries - 1));
        return Math.max(TimeUnit.SECONDS.toNanos(leastSeconds), longest / 2 + random.nextLong(longest / 2));
    }

    private IOException exception(String what, S3Failure failure) {
        String message = "cannot " + what + ": " + reasons.of(failure);
        if (failure.isTooLarge()) {
            return new RejectedObjectException(message);
        }
        return failure.status() == 0
                ? new IOException(message, failure.cause())
                : new RefusedException(message, failure.code(), failure.status(), failure.cause());
    }

    private static InterruptedIOException interrupted(String what) {
        return new InterruptedIOException("cannot " + what + ": interrupted");
    }
}
