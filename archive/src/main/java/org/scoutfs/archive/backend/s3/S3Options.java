package org.scoutfs.archive.backend.s3;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.common.command.HelpLayout;
import picocli.CommandLine.Option;

/**
 * The options of a command for all its stores in S3 buckets. The place of one store may have the same options without
 * dashes, and those override these: see {@link S3Settings}.
 */
public final class S3Options implements StorageOptions {
    @Option(
            order = HelpLayout.BUCKET,
            names = {"--endpoint", "--endpoint-url"},
            paramLabel = "URL",
            description =
                    "Reach the S3 server at this URL, such as https://s3.example.org:9000. Default: AWS_ENDPOINT_URL,"
                            + " else Amazon.")
    private @Nullable String endpoint;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--path-style",
            description = "Put the name of the S3 bucket into the path of requests. Default with --endpoint.")
    private boolean pathStyle;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--no-path-style",
            description = "Put the name of the S3 bucket into the host name of requests.")
    private boolean hostStyle;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--region",
            paramLabel = "REGION",
            description = "Look for the S3 bucket in this region. Default: AWS_REGION, else the profile's region, else"
                    + " us-east-1 with --endpoint.")
    private @Nullable String region;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--profile",
            paramLabel = "PROFILE",
            description =
                    "Use this profile of ~/.aws/credentials and ~/.aws/config for S3. Default: AWS_PROFILE, or the"
                            + " profile named default.")
    private @Nullable String profile;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--ca-bundle",
            paramLabel = "FILE",
            description = "Also trust the CA certificates in this PEM file for S3 servers. Default: AWS_CA_BUNDLE.")
    private @Nullable String caBundle;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--storage-class",
            paramLabel = "CLASS",
            description =
                    "Store file contents in this S3 storage class, such as STANDARD_IA or GLACIER. Everything else"
                            + " stays in the default class.")
    private @Nullable String storageClass;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--restore-days",
            paramLabel = "DAYS",
            description = "Keep a restored copy of a cold S3 object for this many days. Default: 7.")
    private @Nullable String restoreDays;

    @Option(
            order = HelpLayout.BUCKET,
            names = "--restore-tier",
            paramLabel = "TIER",
            description = "Restore cold S3 objects with this retrieval tier: Expedited, Standard (default) or Bulk.")
    private @Nullable String restoreTier;

    private @Nullable String mountPoint;

    /**
     * Chooses the agent whose credentials are used if the command has none of its own.
     *
     * @param absolute the mount point of the volume
     * @return this object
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
