package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.libc.NameText;

/**
 * Writes the place of a bucket so that it means the same on every host.
 *
 * <p>The text has all options that were given, and always an endpoint and a region, wherever those came from. Even
 * Amazon's endpoint is spelled out, because another host may have an {@code AWS_ENDPOINT_URL} that is meant for another
 * store. {@code AWS_PROFILE} and {@code AWS_CA_BUNDLE} are specific to one host, and are left out.
 */
final class FullPlace {
    private FullPlace() {}

    static String of(String place, StorageOptions options, S3Environment environment) throws IOException {
        try {
            S3Name name = S3Name.parse(place);
            S3Clients server = new S3Clients(S3Settings.of(name, options, environment), environment);
            Map<String, String> values = new HashMap<>(options.given());
            values.putAll(name.options());
            URI endpoint = server.endpoint();
            String region = server.region(endpoint);
            if (endpoint == null) {
                endpoint = S3Clients.amazon("s3", region);
                values.putIfAbsent(S3Settings.PATH_STYLE, "false");
            }
            values.put(S3Settings.ENDPOINT, withoutLogin(endpoint));
            values.put(S3Settings.REGION, region);
            values.computeIfPresent(
                    S3Settings.CA_BUNDLE,
                    (_, file) ->
                            NameText.of(NameText.path(file).toAbsolutePath().normalize()));
            return new S3Name(name.bucket(), name.prefix(), ordered(values)).text();
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String withoutLogin(URI endpoint) {
        return endpoint.toString().replaceFirst("://[^/@]*@", "://");
    }

    /** Returns the options in a fixed order, so that equal settings give equal text. */
    private static Map<String, String> ordered(Map<String, String> values) {
        Map<String, String> ordered = new LinkedHashMap<>();
        for (String option : S3Settings.NAMES) {
            String value = values.get(option);
            if (value != null) {
                ordered.put(option, value);
            }
        }
        return ordered;
    }
}
