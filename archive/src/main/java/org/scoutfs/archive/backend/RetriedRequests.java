package org.scoutfs.archive.backend;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;

/**
 * Sends the requests of any remote storage, and retries them if that may help. The pauses between tries grow, vary at
 * random, and are at least as long as the server asks for. Thread-safe.
 */
public final class RetriedRequests {
    /** How long a server may be silent, or take no bytes. Each kind of storage sets this on its connections. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final System.Logger LOG = System.getLogger(RetriedRequests.class.getName());

    private static final int MAX_TRIES = 9;
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The time after which a request is no longer retried. The caller has its own ways to wait longer. */
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** The number of tries for requests that must be answered soon, or that the caller repeats anyway. */
    private static final int FEW_TRIES = 3;

    private static final long SHORT_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Classifier classifier;
    private final HostClock clock;
    private final HostRandom random;
    private final int maxTries;
    private final long limitNanos;

    /** Sends one request and reads its whole answer. */
    @FunctionalInterface
    public interface Request<T> {
        T send() throws IOException;
    }

    /**
     * The result of classifying one failed try.
     *
     * @param report the exception to throw if the request is not retried
     * @param passes whether the failure is temporary, so that the same request may succeed soon
     * @param retryAfterSeconds how long the server asks the client to wait; 0 if it does not say
     */
    public record Failure(IOException report, boolean passes, long retryAfterSeconds) {}

    /** Decides what the failures of one kind of storage mean. */
    @FunctionalInterface
    public interface Classifier {
        /**
         * Classifies a failed try. Rethrows an unchecked exception if it shows a bug rather than a failure of the
         * storage.
         *
         * @param what the action, as words that complete "cannot ..."
         */
        Failure classify(String what, Exception thrown);
    }

    public RetriedRequests(Classifier classifier, HostClock clock, HostRandom random) {
        this(classifier, clock, random, MAX_TRIES, LIMIT_NANOS);
    }

    private RetriedRequests(Classifier classifier, HostClock clock, HostRandom random, int mostTries, long limitNanos) {
        this.classifier = classifier;
        this.clock = clock;
        this.random = random;
        this.maxTries = mostTries;
        this.limitNanos = limitNanos;
    }

    /** Returns a sender that gives up sooner, which {@link Leases} needs. */
    public RetriedRequests withFewTries() {
        return new RetriedRequests(classifier, clock, random, FEW_TRIES, SHORT_LIMIT_NANOS);
    }

    /**
     * Sends a request, with retries, and returns its result.
     *
     * @param what the action, as words that complete "cannot ..."
     * @throws IOException the {@link Failure#report} of the last try
     */
    public <T> T send(String what, Request<T> request) throws IOException {
        long begin = clock.nanoTime();
        for (int tries = 1; ; tries++) {
            long tried = clock.nanoTime();
            Failure failure;
            try {
                return request.send();
            } catch (IOException | RuntimeException e) {
                failure = classifier.classify(what, e);
            }
            long pause = pause(tries, failure.retryAfterSeconds());
            if (!failure.passes() || tries >= maxTries || clock.nanoTime() + pause - begin > limitNanos) {
                throw failure.report();
            }
            // The caller never hears of a failure that passes, but one that took this long has delayed its work.
            if (clock.nanoTime() - tried >= TIMEOUT.toNanos()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0}; the request is sent again",
                        failure.report().getMessage());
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

    /** Returns the exception for a request whose thread was interrupted. */
    public static InterruptedIOException interrupted(String what) {
        return new InterruptedIOException("cannot " + what + ": interrupted");
    }
}
