package org.scoutfs.archive.storage.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.RetriedRequests;
import org.scoutfs.cli.system.ProcessText;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;

/**
 * Where S3 users have their settings besides options.
 *
 * @param variables of the process
 * @param home has the folder {@code .aws}
 * @param role of this machine or container; asked only if nothing else has credentials, or names a region
 * @param timeout how long a server may be silent
 */
record S3Environment(Variables variables, Path home, Role role, Duration timeout) {
    @FunctionalInterface
    interface Variables {
        @Nullable
        String get(String name);
    }

    /** What a machine or container of Amazon's may do without keys of its own. */
    interface Role {
        AwsCredentialsProvider credentials();

        String region();
    }

    static S3Environment ofProcess() {
        return new S3Environment(
                ProcessText::environment,
                Path.of(System.getProperty("user.home")),
                new MachineRole(),
                RetriedRequests.TIMEOUT);
    }

    private static final class MachineRole implements Role {
        @Override
        public AwsCredentialsProvider credentials() {
            return AwsCredentialsProviderChain.of(
                    ContainerCredentialsProvider.create(), InstanceProfileCredentialsProvider.create());
        }

        @Override
        public String region() {
            return new InstanceProfileRegionProvider().getRegion().id();
        }
    }

    /** The first of some variables that is set and not empty. */
    @Nullable
    String first(String... names) {
        for (String name : names) {
            String value = variables.get(name);
            if (value != null && !value.isEmpty()) {
                return value;
            }
        }
        return null;
    }

    void put(Map<String, String> values, String key, String... names) {
        String value = first(names);
        if (value != null) {
            values.put(key, value);
        }
    }

    /** What the shared files say; nothing if there are none. */
    ProfileFile profiles() throws IOException {
        ProfileFile.Aggregator all = ProfileFile.aggregator();
        add(all, file("AWS_SHARED_CREDENTIALS_FILE", "credentials"), ProfileFile.Type.CREDENTIALS);
        add(all, file("AWS_CONFIG_FILE", "config"), ProfileFile.Type.CONFIGURATION);
        return all.build();
    }

    private Path file(String variable, String usual) {
        String named = first(variable);
        return named == null ? home.resolve(".aws").resolve(usual) : Path.of(named);
    }

    private static void add(ProfileFile.Aggregator all, Path file, ProfileFile.Type type) throws IOException {
        if (Files.isRegularFile(file)) {
            all.addFile(SharedFile.read(file, type));
        }
    }
}
