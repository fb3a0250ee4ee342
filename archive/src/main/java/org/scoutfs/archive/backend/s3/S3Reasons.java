package org.scoutfs.archive.backend.s3;

import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.host.HostClock;

/** Explains to administrators why a request has failed, and what to do. */
final class S3Reasons {
    /** Finds the bucket's region in the text of Amazon's error message. */
    private static final Pattern EXPECTED_REGION = Pattern.compile("expecting '([a-z0-9-]+)'");

    private static final String AGENTS_KEYS = ", and the agent's keys in /etc/scoutfs/archive*.conf";

    private final String bucket;
    private final String server;
    private final HostClock clock;

    /**
     * Creates the explanations for one bucket.
     *
     * @param server how messages name the server
     */
    S3Reasons(String bucket, String server, HostClock clock) {
        this.bucket = bucket;
        this.server = server;
        this.clock = clock;
    }

    String of(S3Failure failure) {
        return failure.status() == 0 ? withoutAnswer(failure) : withAnswer(failure);
    }

    private String withoutAnswer(S3Failure failure) {
        WebIdentity.Failure identity = failure.find(WebIdentity.Failure.class);
        if (identity != null) {
            return identity.rawMessage();
        }
        if (failure.find(UnknownHostException.class) != null) {
            return "no host of the name '" + S3Failure.text(failure.root()).replaceFirst(": .*", "")
                    + "' is known: check the endpoint and the name service; a server without host names"
                    + " for its buckets needs --path-style";
        }
        if (failure.isCertificate()) {
            return "the certificate of " + server + " is not trusted (" + S3Failure.text(failure.root())
                    + "): if your own certificate authority has signed it, give the CA certificate with --ca-bundle";
        }
        if (failure.isPlainText()) {
            return server + " does not speak TLS there: write http:// instead of https://, or another port";
        }
        if (failure.isWithoutCredentials() && S3Failure.text(failure.cause()).contains("ProcessCredentialsProvider")) {
            return "there are no credentials: the credential_process of the profile has failed, or has taken more than"
                    + " a minute; run it by hand to see why";
        }
        if (failure.isWithoutCredentials()) {
            return "there are no credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or write them into"
                    + " /etc/scoutfs/archive.conf, which only root can read, or into ~/.aws/credentials";
        }
        if (failure.find(SocketTimeoutException.class) != null) {
            return server + " does not answer in time: check the network and the server";
        }
        return "the connection to " + server + " fails (" + S3Failure.text(failure.root())
                + "): check the network and the server";
    }

    private String withAnswer(S3Failure failure) {
        return switch (failure.code()) {
            case "InvalidAccessKeyId" ->
                "the server does not know the access key: check AWS_ACCESS_KEY_ID or ~/.aws/credentials" + AGENTS_KEYS;
            case "SignatureDoesNotMatch" ->
                "the secret key does not belong to the access key: check AWS_SECRET_ACCESS_KEY or ~/.aws/credentials"
                        + AGENTS_KEYS;
            case "ExpiredToken", "ExpiredTokenException", "TokenRefreshRequired", "InvalidToken" ->
                "the credentials have expired: get new ones";
            case "AccessDenied", "AllAccessDisabled", "AccountProblem" -> denied(failure);
            case "NoSuchBucket" ->
                "there is no bucket '" + bucket + "' at " + server + ": create it, or correct its name or the endpoint";
            case "RequestTimeTooSkewed" -> clock(failure);
            case "QuotaExceeded", "XMinioAdminBucketQuotaExceeded", "XMinioStorageFull", "InsufficientStorage" ->
                "the quota of bucket '" + bucket + "' or the server's disks are full: raise it, or remove something"
                        + serverMessage(failure);
            case "EntityTooLarge" -> "the object is larger than the server takes" + serverMessage(failure);
            case "AuthorizationHeaderMalformed", "PermanentRedirect", "IllegalLocationConstraintException" ->
                region(failure);
            case "GlacierExpeditedRetrievalNotAvailable" ->
                "the server has no capacity for expedited retrievals: use --restore-tier Standard, or try again later";
            default -> byStatus(failure);
        };
    }

    private String byStatus(S3Failure failure) {
        return switch (failure.status()) {
            case 301, 307 -> region(failure);
            case 403 -> denied(failure);
            case 413 ->
                "the request is too large for " + server + " or for a proxy in front of it" + serverMessage(failure);
            case 507 -> "the disks of " + server + " are full" + serverMessage(failure);
            default -> server + " answers with status " + failure.status() + serverMessage(failure);
        };
    }

    /**
     * Returns the server's error code and message in parentheses, for the server's administrators; empty if there are
     * none.
     */
    private static String serverMessage(S3Failure failure) {
        String words = (failure.code() + " " + failure.message()).strip();
        return words.isEmpty() ? "" : " (" + words + ")";
    }

    private String denied(S3Failure failure) {
        return "the credentials have no right to do that: ask the owner of bucket '" + bucket + "'"
                + serverMessage(failure);
    }

    private String region(S3Failure failure) {
        Matcher expected = EXPECTED_REGION.matcher(failure.message());
        Optional<String> right = failure.header("x-amz-bucket-region")
                .or(() -> failure.element("Region"))
                .or(() -> expected.find() ? Optional.of(expected.group(1)) : Optional.empty());
        return "bucket '" + bucket + "' is in another region"
                + right.map(name -> ": use --region " + name)
                        .orElse(" or at another endpoint: correct --region or --endpoint" + serverMessage(failure));
    }

    private String clock(S3Failure failure) {
        Optional<Duration> ahead = failure.header("Date")
                .flatMap(S3Reasons::time)
                .map(theirs -> Duration.between(
                        theirs, Instant.ofEpochSecond(clock.wallTime().seconds())));
        return "the clock of this host is "
                + ahead.map(S3Reasons::difference).orElse("too far from the server's")
                + ": set it, and keep it in sync with a time service";
    }

    private static String difference(Duration ahead) {
        Duration size = ahead.abs();
        String span = size.toHours() >= 2 ? size.toHours() + " hours" : size.toMinutes() + " minutes";
        return span + (ahead.isNegative() ? " behind" : " ahead of") + " the server's";
    }

    /** Parses the value of a Date header. */
    static Optional<Instant> time(String date) {
        try {
            return Optional.of(Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date)));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
