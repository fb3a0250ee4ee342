package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.scoutfs.archive.backend.PassingClock;
import org.scoutfs.host.HostClock;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Opens storages as processes of a host do that has the given environment, and nothing else: it has no role, and never
 * asks for one.
 */
public final class TestClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Map<String, String> variables;
    private final HostClock clock;
    private Duration timeout = TIMEOUT;
    private long processes = 1;

    /** For which pauses take no time. */
    public TestClient(Map<String, String> variables) {
        this(variables, new PassingClock());
    }

    TestClient(Map<String, String> variables, HostClock clock) {
        this.variables = new HashMap<>(variables);
        this.clock = clock;
    }

    TestClient with(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    TestClient without(String variable) {
        variables.remove(variable);
        return this;
    }

    TestClient at(URI endpoint) {
        return with("AWS_ENDPOINT_URL", endpoint.toString());
    }

    TestClient timeout(Duration newTimeout) {
        timeout = newTimeout;
        return this;
    }

    /** Each is another process. */
    public S3Storage open(String store) throws IOException {
        S3Environment environment = new S3Environment(variables::get, Path.of("/nonexistent"), new NoRole(), timeout);
        return S3Storage.open(store, new S3Options(), environment, clock, new Random(processes++)::nextLong);
    }

    private static final class NoRole implements S3Environment.Role {
        @Override
        public AwsCredentialsProvider credentials() {
            return () -> {
                throw SdkClientException.create("Unable to load credentials: this host has no role");
            };
        }

        @Override
        public String region() {
            throw new AssertionError("a test must name its endpoint");
        }
    }
}
