package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.RetriedRequests;
import org.scoutfs.host.HostClock;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ProcessCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;

/**
 * Builds the S3 client for a server from the settings, the environment and the files in {@code ~/.aws}. The client
 * sends each request once; {@link RetriedRequests} does the retries.
 */
final class S3Clients {
    /** The region that servers without regions accept. */
    private static final String DEFAULT_REGION = "us-east-1";

    private static final String DEFAULT_PROFILE = "default";

    /** How long each address of a server may take to accept a connection, before the next one is tried. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    /** More than a process ever uses, so that the renewal of a lock never waits for transfers. */
    private static final int MAX_CONNECTIONS = 4096;

    private final S3Settings settings;
    private final S3Environment environment;
    private final ProfileFile profiles;
    private final Optional<Profile> profile;

    S3Clients(S3Settings settings, S3Environment environment) throws IOException {
        this.settings = settings;
        this.environment = environment;
        this.profiles = environment.profiles();
        this.profile = profiles.profile(profileName());
        if (settings.profile() != null && profile.isEmpty()) {
            throw new IOException(
                    "neither the shared credentials file nor the shared configuration file has a profile '"
                            + settings.profile() + "': add it, or name another one");
        }
    }

    /**
     * Builds the client.
     *
     * @param observer sees every answer of the server
     */
    static S3Client open(S3Settings settings, S3Environment environment, ExecutionInterceptor observer, HostClock clock)
            throws IOException {
        return new S3Clients(settings, environment).client(observer, clock);
    }

    /** Returns the endpoint of one of Amazon's services in a region. */
    static URI amazon(String service, String region) {
        return URI.create(
                "https://" + service + "." + region + ".amazonaws.com" + (region.startsWith("cn-") ? ".cn" : ""));
    }

    private String profileName() {
        return Objects.requireNonNullElse(settings.profile(), DEFAULT_PROFILE);
    }

    private S3Client client(ExecutionInterceptor observer, HostClock clock) throws IOException {
        URI endpoint = endpoint();
        TrustManager[] trusted =
                settings.caBundle() == null ? null : TrustedCertificates.with(Path.of(settings.caBundle()));
        Function<URI, SdkHttpClient> clients = server -> http(server, trusted, environment);
        String region = region(endpoint);
        // Use only the web identity if there is one: a Kubernetes pod must not fall back to the permissions of its
        // node.
        Supplier<AwsCredentialsProvider> role = () -> environment.first(WebIdentity.TOKEN_FILE) == null
                ? environment.role().credentials()
                : new WebIdentity(environment, region, clients, clock);
        return S3Client.builder()
                // The library closes only an HTTP client that it has got from a builder.
                .httpClientBuilder(_ -> clients.apply(endpoint != null ? endpoint : amazon("s3", region)))
                .region(Region.of(region))
                .endpointOverride(override(endpoint, region))
                .forcePathStyle(Objects.requireNonNullElse(settings.pathStyle(), endpoint != null))
                .credentialsProvider(credentials(role))
                // The library is to add no checksum but Content-MD5: some servers support no other.
                .addPlugin(LegacyMd5Plugin.create())
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(
                        S3Configuration.builder().chunkedEncodingEnabled(false).build())
                .overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry())
                        .addExecutionInterceptor(observer)
                        .addExecutionInterceptor(settings.encryption())
                        .defaultProfileFile(profiles)
                        .defaultProfileName(profileName()))
                .build();
    }

    /**
     * Builds the HTTP client for a server. It tries all addresses of the server's name in turn, and shows the client
     * certificate of {@code javax.net.ssl.keyStore}, if that is set.
     *
     * @param trusted null means the JDK's well-known certificates
     */
    private static SdkHttpClient http(URI server, TrustManager @Nullable [] trusted, S3Environment environment) {
        Duration timeout = environment.timeout();
        Apache5HttpClient.Builder client = Apache5HttpClient.builder()
                .tlsTrustManagersProvider(trusted == null ? null : () -> trusted)
                .connectionTimeout(Collections.min(List.of(CONNECT_TIMEOUT, timeout)))
                .socketTimeout(timeout)
                .maxConnections(MAX_CONNECTIONS)
                .expectContinueEnabled(false);
        return new WriteTimeout(Proxies.build(client, server, environment), timeout);
    }

    /** Returns the endpoint from the settings or the profile, or null if Amazon's is used. */
    @Nullable
    URI endpoint() {
        return settings.endpoint() != null ? settings.endpoint() : S3Settings.endpoint(ofProfile("endpoint_url"));
    }

    /**
     * Returns the endpoint to force on the library, or null to let it choose. A {@link FullPlace} spells out Amazon's
     * endpoint, but that is forced only if the library would find another one in the environment or profile. Otherwise
     * the library chooses among Amazon's variants, such as those for FIPS and IPv6.
     */
    private @Nullable URI override(@Nullable URI endpoint, String region) {
        boolean hasOther = environment.first("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL") != null
                || ofProfile("endpoint_url") != null
                || ofProfile("services") != null;
        return !hasOther && amazon("s3", region).equals(endpoint) ? null : endpoint;
    }

    /**
     * Returns the region of the bucket.
     *
     * @throws IllegalArgumentException if it cannot be determined; the message is for the user
     */
    String region(@Nullable URI endpoint) {
        String named = settings.region() != null ? settings.region() : ofProfile("region");
        if (named != null) {
            return named;
        }
        try {
            return endpoint != null ? DEFAULT_REGION : environment.role().region();
        } catch (SdkClientException e) {
            throw new IllegalArgumentException(
                    "the server of the bucket is not known: give --endpoint, or --region for Amazon S3. A command"
                            + " without these options takes s3://BUCKET/PREFIX?endpoint=URL",
                    e);
        }
    }

    private @Nullable String ofProfile(String property) {
        return profile.flatMap(named -> named.property(property)).orElse(null);
    }

    /**
     * Chooses the credentials in the same order as Amazon's tools: first a profile named by an option, then the keys in
     * the environment, then AWS_PROFILE.
     */
    private AwsCredentialsProvider credentials(Supplier<AwsCredentialsProvider> roles) {
        AwsCredentials keys = environmentKeys();
        if (keys != null && Objects.equals(settings.profile(), environment.first("AWS_PROFILE"))) {
            return StaticCredentialsProvider.create(keys);
        }
        AwsCredentialsProvider role = roles.get();
        // Use a web identity directly, because a chain of providers would hide why it fails.
        if (role instanceof WebIdentity && profile.filter(S3Clients::hasKeys).isEmpty()) {
            return role;
        }
        if (profile.isEmpty()) {
            return AwsCredentialsProviderChain.of(role);
        }
        String command = ofProfile("credential_process");
        // The library would wait for that program without a limit, and all requests with it.
        String limit = Math.max(1, environment.timeout().toSeconds()) + "s";
        AwsCredentialsProvider named = command != null
                ? ProcessCredentialsProvider.builder()
                        .command(List.of("timeout", "-s", "KILL", limit, "sh", "-c", command))
                        .build()
                : ProfileCredentialsProvider.builder()
                        .profileFile(profiles)
                        .profileName(profileName())
                        .build();
        return AwsCredentialsProviderChain.of(named, role);
    }

    private static boolean hasKeys(Profile named) {
        return named.property("aws_access_key_id").isPresent()
                || named.property("credential_process").isPresent();
    }

    private @Nullable AwsCredentials environmentKeys() {
        String key = environment.first("AWS_ACCESS_KEY_ID");
        String secret = environment.first("AWS_SECRET_ACCESS_KEY");
        if (key == null || secret == null) {
            return null;
        }
        String token = environment.first("AWS_SESSION_TOKEN");
        return token == null
                ? AwsBasicCredentials.create(key, secret)
                : AwsSessionCredentials.create(key, secret, token);
    }
}
