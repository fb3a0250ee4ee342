package org.scoutfs.archive.backend.s3;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Provides the credentials of a Kubernetes pod or a similar workload. It exchanges a token from a file for keys, with
 * the unsigned request AssumeRoleWithWebIdentity. Amazon's library would need its whole STS client for that.
 * Thread-safe.
 */
final class WebIdentity implements AwsCredentialsProvider, SdkAutoCloseable {
    static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";

    /** The length of the session that is requested. Every role allows an hour. */
    private static final long SESSION_SECONDS = 3600;

    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(SESSION_SECONDS / 2);
    private static final int MAX_ANSWER_BYTES = 64 << 10;

    private final S3Environment environment;
    private final URI server;
    private final SdkHttpClient http;
    private final HostClock clock;

    @GuardedBy("this")
    private @Nullable AwsCredentials keys;

    @GuardedBy("this")
    private long fetchedNanos;

    /** The web identity has yielded no credentials. The message is for administrators. */
    static final class Failure extends SdkClientException {
        private static final long serialVersionUID = 1L;

        Failure(String reason, @Nullable IOException cause) {
            super(builder()
                    .message("there are no credentials for the web identity: " + reason + "; check " + TOKEN_FILE
                            + " and AWS_ROLE_ARN")
                    .cause(cause));
        }
    }

    WebIdentity(S3Environment environment, String region, Function<URI, SdkHttpClient> clients, HostClock clock) {
        this.environment = environment;
        this.server = Objects.requireNonNullElse(
                S3Settings.endpoint(environment.first("AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL")),
                S3Clients.amazon("sts", region));
        this.http = clients.apply(server);
        this.clock = clock;
    }

    @Override
    public synchronized AwsCredentials resolveCredentials() {
        long now = clock.nanoTime();
        if (keys == null || now - fetchedNanos >= REFRESH_NANOS) {
            keys = fetch(form());
            fetchedNanos = now;
        }
        return keys;
    }

    @Override
    public void close() {
        http.close();
    }

    /** Builds the body of the request. Reads the token each time, because its issuer replaces the file. */
    private String form() {
        String file = Objects.requireNonNull(environment.first(TOKEN_FILE));
        String role = environment.first("AWS_ROLE_ARN");
        if (role == null) {
            throw new Failure("no role is named", null);
        }
        try {
            byte[] token = LimitedInput.read(Path.of(file), LimitedInput.SETTINGS_BYTES);
            return "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&DurationSeconds=" + SESSION_SECONDS
                    + field("RoleArn", role)
                    + field(
                            "RoleSessionName",
                            Objects.requireNonNullElse(environment.first("AWS_ROLE_SESSION_NAME"), "scoutfs"))
                    + field("WebIdentityToken", new String(token, StandardCharsets.UTF_8).strip());
        } catch (LimitedInput.TooLongException e) {
            throw new Failure(Reason.of(e), null);
        } catch (IOException e) {
            throw new Failure("cannot read " + file, null);
        }
    }

    private static String field(String name, String value) {
        return "&" + name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    private AwsCredentials fetch(String form) {
        HttpExecuteRequest request = HttpExecuteRequest.builder()
                .request(SdkHttpRequest.builder()
                        .method(SdkHttpMethod.POST)
                        .uri(server)
                        .putHeader("Content-Type", "application/x-www-form-urlencoded")
                        .putHeader("Content-Length", Integer.toString(form.length()))
                        .build())
                .contentStreamProvider(ContentStreamProvider.fromUtf8String(form))
                .build();
        try {
            HttpExecuteResponse response = http.prepareRequest(request).call();
            try (InputStream body =
                    response.responseBody().map(InputStream.class::cast).orElseGet(InputStream::nullInputStream)) {
                return parse(
                        response.httpResponse().statusCode(),
                        new String(body.readNBytes(MAX_ANSWER_BYTES), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new Failure("the connection to " + server + " fails (" + S3Failure.text(e) + ")", e);
        }
    }

    private AwsCredentials parse(int status, String answer) {
        String key = element(answer, "AccessKeyId");
        String secret = element(answer, "SecretAccessKey");
        if (status != 200 || key.isEmpty() || secret.isEmpty()) {
            String words = (element(answer, "Code") + " " + element(answer, "Message")).strip();
            throw new Failure(server + " answers with status " + status + " (" + words + ")", null);
        }
        return AwsSessionCredentials.create(key, secret, element(answer, "SessionToken"));
    }

    /** Returns the text of an XML element; empty if there is no such element. */
    private static String element(String xml, String name) {
        Matcher matcher = Pattern.compile("<" + name + ">([^<]*)<").matcher(xml);
        return matcher.find() ? matcher.group(1).strip() : "";
    }
}
