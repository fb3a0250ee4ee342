package org.scoutfs.archive.storage.s3;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.StorageOptions;
import picocli.CommandLine.Option;

/**
 * Options of a command for all its stores in S3 buckets. The same names, without dashes, may stand in the name of one
 * store, which counts more: see {@link S3Settings}.
 */
public final class S3Options implements StorageOptions {
    @Option(
            names = {"--endpoint", "--endpoint-url"},
            paramLabel = "URL",
            description =
                    "Reach the S3 server at this URL, such as https://s3.example.org:9000. Default: AWS_ENDPOINT_URL,"
                            + " else Amazon.")
    private @Nullable String endpoint;

    @Option(
            names = "--path-style",
            description = "Put the name of the S3 bucket into the path of requests. Default with --endpoint.")
    private boolean pathStyle;

    @Option(names = "--no-path-style", description = "Put the name of the S3 bucket into the host name of requests.")
    private boolean hostStyle;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description =
                    "Look for the S3 bucket in this region. Default: AWS_REGION, that of the profile, or us-east-1"
                            + " with --endpoint.")
    private @Nullable String region;

    @Option(
            names = "--profile",
            paramLabel = "PROFILE",
            description =
                    "Use this profile of ~/.aws/credentials and ~/.aws/config for S3. Default: AWS_PROFILE, or the"
                            + " profile default.")
    private @Nullable String profile;

    @Option(
            names = "--ca-bundle",
            paramLabel = "FILE",
            description = "Trust S3 servers with certificates of this file, too, in PEM form. Default: AWS_CA_BUNDLE.")
    private @Nullable String caBundle;

    @Option(
            names = "--storage-class",
            paramLabel = "CLASS",
            description =
                    "Store file contents in this S3 storage class, such as STANDARD_IA or GLACIER. Everything else"
                            + " stays in the default class.")
    private @Nullable String storageClass;

    @Option(
            names = "--restore-days",
            paramLabel = "DAYS",
            description = "Keep the copy of an S3 object from a cold class for so many days. Default: 7.")
    private @Nullable String restoreDays;

    @Option(
            names = "--restore-tier",
            paramLabel = "TIER",
            description = "Ask for S3 objects of cold classes with this tier: Expedited, Standard (default) or Bulk.")
    private @Nullable String restoreTier;

    private @Nullable String mountPoint;

    /**
     * Says which agent's credentials count if the command has none of its own.
     *
     * @param absolute the mount point of the volume
     * @return these options, which are changed
     */
    public S3Options forMount(String absolute) {
        mountPoint = absolute;
        return this;
    }

    @Override
    public @Nullable String mountPoint() {
        return mountPoint;
    }

    @Override
    public Map<String, String> given() {
        Map<String, String> given = new LinkedHashMap<>();
        put(given, S3Settings.ENDPOINT, endpoint);
        put(given, S3Settings.PATH_STYLE, pathStyle ? "true" : hostStyle ? "false" : null);
        put(given, S3Settings.REGION, region);
        put(given, S3Settings.PROFILE, profile);
        put(given, S3Settings.CA_BUNDLE, caBundle);
        put(given, S3Settings.STORAGE_CLASS, storageClass);
        put(given, S3Settings.RESTORE_DAYS, restoreDays);
        put(given, S3Settings.RESTORE_TIER, restoreTier);
        return given;
    }

    private static void put(Map<String, String> given, String name, @Nullable String value) {
        if (value != null) {
            given.put(name, value);
        }
    }
}
