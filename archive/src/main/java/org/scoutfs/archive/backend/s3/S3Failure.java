package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * The details of one failed request.
 *
 * @param cause the exception that Amazon's library threw
 * @param status the HTTP status; 0 if there was no answer
 * @param code the S3 error code; empty if the answer had none
 * @param details null if there was no answer
 */
record S3Failure(
        Throwable cause, int status, String code, @Nullable AwsErrorDetails details) {
    /**
     * The error codes after which a retry may succeed. The last three mean that bytes were changed or lost in transit.
     */
    private static final Set<String> RETRYABLE_CODES = Set.of(
            "InternalError",
            "ServiceUnavailable",
            "SlowDown",
            "RequestTimeout",
            "OperationAborted",
            "BadDigest",
            "XAmzContentChecksumMismatch",
            "IncompleteBody",
            "XAmzContentSHA256Mismatch");

    private static final Set<Integer> RETRYABLE_STATUSES = Set.of(408, 429, 500, 502, 503, 504);

    /**
     * The error code for a restore that cannot be expedited now. Its HTTP status suggests a retry, but a quick retry
     * does not help.
     */
    private static final String NO_EXPEDITED = "GlacierExpeditedRetrievalNotAvailable";

    static S3Failure of(Throwable cause) {
        if (cause instanceof AwsServiceException answer) {
            AwsErrorDetails details = answer.awsErrorDetails();
            String code = details == null ? "" : Objects.requireNonNullElse(details.errorCode(), "");
            // For an answer without a body, the library uses the status number as the code. Treat that as no code.
            return new S3Failure(answer, answer.statusCode(), code.matches("[0-9]*") ? "" : code, details);
        }
        return new S3Failure(cause, 0, "", null);
    }

    /** Whether the failure is temporary, so that the same request may succeed soon. */
    boolean isRetryable() {
        if (status == 0) {
            return find(IOException.class) != null
                    ? find(UnknownHostException.class) == null && !isCertificate() && !isPlainText()
                    : !isWithoutCredentials();
        }
        return isRetryable(status, code);
    }

    /** Whether an answer with this status and error code shows a temporary failure. */
    static boolean isRetryable(int status, String code) {
        return RETRYABLE_CODES.contains(code) || RETRYABLE_STATUSES.contains(status) && !code.equals(NO_EXPEDITED);
    }

    boolean isTooLarge() {
        return code.equals("EntityTooLarge") || status == 413;
    }

    boolean isCertificate() {
        return find(CertificateException.class) != null || find(SSLPeerUnverifiedException.class) != null;
    }

    /** Whether the request failed because the server does not speak TLS. */
    boolean isPlainText() {
        SSLException failure = find(SSLException.class);
        return failure != null && text(failure).contains("Unsupported or unrecognized SSL message");
    }

    boolean isWithoutCredentials() {
        return status == 0 && text(cause).contains("credentials");
    }

    /** Returns the first exception of the given class in the chain of causes, or null. */
    <T extends Throwable> @Nullable T find(Class<T> kind) {
        for (Throwable at = cause; at != null; at = at.getCause()) {
            if (kind.isInstance(at)) {
                return kind.cast(at);
            }
        }
        return null;
    }

    /** Returns the root cause of the failure. */
    Throwable root() {
        Throwable at = cause;
        while (at.getCause() != null) {
            at = at.getCause();
        }
        return at;
    }

    static String text(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }

    /** Returns how many seconds the server asks the client to wait before a retry; 0 if that is not known. */
    long retryAfterSeconds() {
        return header("Retry-After")
                .filter(value -> value.matches("[0-9]{1,6}"))
                .map(Long::parseLong)
                // After "too many requests", wait a second by default: Cloudflare accepts one write per key and second.
                .orElse(status == 429 ? 1L : 0L);
    }

    Optional<String> header(String name) {
        return details == null || details.sdkHttpResponse() == null
                ? Optional.empty()
                : details.sdkHttpResponse().firstMatchingHeader(name);
    }

    /** Returns the text of an XML element in the body of the answer. */
    Optional<String> element(String name) {
        if (details == null || details.rawResponse() == null) {
            return Optional.empty();
        }
        Matcher matcher = Pattern.compile("<" + name + ">([^<]*)</" + name + ">")
                .matcher(details.rawResponse().asUtf8String());
        return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
    }

    /** Returns the server's error message; empty if there is none. */
    String message() {
        String message = details == null ? null : details.errorMessage();
        return message == null ? "" : message.strip();
    }
}
