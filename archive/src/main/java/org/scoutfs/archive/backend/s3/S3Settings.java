package org.scoutfs.archive.backend.s3;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.StorageOptions;

/**
 * The settings for one bucket. Each comes from the store's place, else from the command's options, else from the
 * environment.
 *
 * @param endpoint null means Amazon's endpoint for the region
 * @param pathStyle whether the bucket's name goes into the path of requests; null means only with a custom endpoint
 * @param region null means the profile's region, or the one in which this host runs
 * @param profile null means the default profile
 * @param caBundle the path of a file with certificates to trust; null means only the well-known ones
 * @param storageClass the class for objects with file contents; null means the server's default
 * @param restoreDays how long a restored copy of a cold object is kept
 * @param restoreTier how fast cold objects are restored
 */
record S3Settings(
        @Nullable URI endpoint,
        @Nullable Boolean pathStyle,
        @Nullable String region,
        @Nullable String profile,
        @Nullable String caBundle,
        @Nullable String storageClass,
        int restoreDays,
        String restoreTier,
        ServerEncryption encryption) {
    static final String ENDPOINT = "endpoint";
    static final String PATH_STYLE = "path-style";
    static final String REGION = "region";
    static final String PROFILE = "profile";
    static final String CA_BUNDLE = "ca-bundle";
    static final String STORAGE_CLASS = "storage-class";
    static final String RESTORE_DAYS = "restore-days";
    static final String RESTORE_TIER = "restore-tier";
    static final String SSE = "sse";
    static final String KMS_KEY = "kms-key";

    static final List<String> NAMES = List.of(
            ENDPOINT, PATH_STYLE, REGION, PROFILE, CA_BUNDLE, STORAGE_CLASS, RESTORE_DAYS, RESTORE_TIER, SSE, KMS_KEY);

    private static final int DEFAULT_DAYS = 7;
    private static final int MAX_DAYS = 36_500;
    private static final List<String> TIERS = List.of("Expedited", "Standard", "Bulk");

    /**
     * Combines the settings from the place, the options and the environment.
     *
     * @throws IllegalArgumentException if one is invalid; the message is for the user
     */
    static S3Settings of(S3Name name, StorageOptions options, S3Environment environment) {
        for (String key : name.options().keySet()) {
            if (!NAMES.contains(key)) {
                throw new IllegalArgumentException("'" + key
                        + "' in the store's place is not a known option; use one of " + String.join(", ", NAMES));
            }
        }
        Map<String, String> values = new HashMap<>();
        environment.put(values, ENDPOINT, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
        environment.put(values, REGION, "AWS_REGION", "AWS_DEFAULT_REGION");
        environment.put(values, PROFILE, "AWS_PROFILE");
        environment.put(values, CA_BUNDLE, "AWS_CA_BUNDLE");
        values.putAll(options.given());
        values.putAll(name.options());
        return new S3Settings(
                endpoint(values.get(ENDPOINT)),
                parseBoolean(values.get(PATH_STYLE)),
                values.get(REGION),
                values.get(PROFILE),
                values.get(CA_BUNDLE),
                values.get(STORAGE_CLASS),
                days(values.get(RESTORE_DAYS)),
                tier(values.getOrDefault(RESTORE_TIER, "Standard")),
                ServerEncryption.of(values.get(SSE), values.get(KMS_KEY)));
    }

    static @Nullable URI endpoint(@Nullable String text) {
        if (text == null) {
            return null;
        }
        try {
            URI uri = new URI(text);
            if (List.of("http", "https").contains(uri.getScheme()) && uri.getHost() != null) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // The exception below reports it.
        }
        throw new IllegalArgumentException("endpoint '" + text + "' is not of the form https://HOST[:PORT]");
    }

    private static @Nullable Boolean parseBoolean(@Nullable String text) {
        return switch (text) {
            case null -> null;
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException(PATH_STYLE + " is '" + text + "', but must be true or false");
        };
    }

    private static int days(@Nullable String text) {
        if (text == null) {
            return DEFAULT_DAYS;
        }
        if (text.matches("[0-9]{1,5}")) {
            int days = Integer.parseInt(text);
            if (days >= 1 && days <= MAX_DAYS) {
                return days;
            }
        }
        throw new IllegalArgumentException(RESTORE_DAYS + " is '" + text + "', but must be 1 to " + MAX_DAYS);
    }

    private static String tier(String text) {
        return TIERS.stream()
                .filter(text::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        RESTORE_TIER + " is '" + text + "', but must be one of " + String.join(", ", TIERS)));
    }
}
