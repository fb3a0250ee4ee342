package org.scoutfs.archive.backend.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.AgentVariables;
import org.scoutfs.archive.backend.RetriedRequests;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.libc.NameText;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;

/**
 * The sources of S3 settings other than options.
 *
 * @param variables the environment variables of this process
 * @param ofAgent the variables of the agent's service; none if this process has credentials
 * @param home the directory that contains {@code .aws}
 * @param role the role of this machine or container; used only if no other source has credentials or a region
 * @param timeout how long a server may be silent
 */
record S3Environment(Variables variables, Variables ofAgent, Path home, Role role, Duration timeout) {
    /**
     * The variables that choose credentials. If any is set, the agent's variables are not used, so that two sets of
     * keys are never mixed.
     */
    private static final List<String> CREDENTIALS = List.of(
            "AWS_ACCESS_KEY_ID",
            "AWS_SECRET_ACCESS_KEY",
            "AWS_SESSION_TOKEN",
            "AWS_PROFILE",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI");

    S3Environment(Variables variables, Path home, Role role, Duration timeout) {
        this(variables, _ -> null, home, role, timeout);
    }

    @FunctionalInterface
    interface Variables {
        @Nullable
        String get(String name);
    }

    /**
     * The credentials and region that Amazon provides to one of its machines or containers, which then needs no keys.
     */
    interface Role {
        AwsCredentialsProvider credentials();

        String region();
    }

    /**
     * Returns the environment of this process, with the agent's variables as a fallback.
     *
     * @param mountPoint as given to {@link S3Options#forMount}; null if it is not known
     */
    static S3Environment ofProcess(@Nullable String mountPoint) throws IOException {
        Path home = Path.of(System.getProperty("user.home"));
        return new S3Environment(ProcessText::environment, home, new MachineRole(), RetriedRequests.TIMEOUT)
                .withAgentVariables(AgentVariables.DIRECTORY, mountPoint);
    }

    /** Adds the variables of the agent's service, unless the process has credentials of its own. */
    S3Environment withAgentVariables(Path directory, @Nullable String mountPoint) throws IOException {
        if (hasCredentials(variables)) {
            return this;
        }
        Map<String, String> found = AgentVariables.read(directory, mountPoint, all -> hasCredentials(all::get));
        return new S3Environment(variables, found::get, home, role, timeout);
    }

    private static boolean hasCredentials(Variables variables) {
        // Some sites point this variable to /dev/null, or to a file that most users do not have.
        String file = variables.get("AWS_SHARED_CREDENTIALS_FILE");
        return first(variables, CREDENTIALS) != null
                || file != null && NameText.path(file).toFile().length() > 0;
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

    /**
     * Returns the value of the first of these variables that is set and not empty, or null. Any variable of this
     * process takes precedence over the agent's.
     */
    @Nullable
    String first(String... names) {
        String own = first(variables, List.of(names));
        return own != null ? own : first(ofAgent, List.of(names));
    }

    private static @Nullable String first(Variables variables, List<String> names) {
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

    /** Returns the profiles in Amazon's shared credentials and config files; none if the files do not exist. */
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
