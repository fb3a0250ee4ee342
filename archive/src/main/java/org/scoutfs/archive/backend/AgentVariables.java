package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.libc.NameText;

/**
 * Reads the environment variables that the service {@code scoutfs@} gives its agent, so that root's commands find the
 * agent's credentials. They come from {@code archive.conf} and from {@code archive-INSTANCE.conf}, which overrides it.
 * A file that cannot be read counts as empty, and one that is too long is an error.
 */
public final class AgentVariables {
    public static final Path DIRECTORY = Path.of("/etc/scoutfs");

    private AgentVariables() {}

    /**
     * Returns the variables of the agent for a mount point. Without a mount point, the file of an instance is used only
     * if there is exactly one, and {@code archive.conf} has no credentials.
     *
     * @param mountPoint an absolute path; null if it is not known
     */
    public static Map<String, String> read(
            Path directory, @Nullable String mountPoint, Predicate<Map<String, String>> hasCredentials)
            throws IOException {
        Map<String, String> variables = new HashMap<>(read(directory.resolve("archive.conf")));
        if (mountPoint != null) {
            variables.putAll(read(directory.resolve("archive-" + instance(mountPoint) + ".conf")));
        } else if (!hasCredentials.test(variables)) {
            List<Path> files = filesOfInstances(directory);
            if (files.size() == 1) {
                variables.putAll(read(files.getFirst()));
            }
        }
        // An unclosed quote swallows the following lines. Drop such values: they may contain secret keys, and a message
        // could show them.
        variables.values().removeIf(value -> value.contains("\n"));
        return variables;
    }

    private static Map<String, String> read(Path file) throws IOException {
        try {
            return Files.isRegularFile(file)
                    ? EnvironmentFile.parse(LimitedInput.read(file, LimitedInput.SETTINGS_BYTES))
                    : Map.of();
        } catch (LimitedInput.TooLongException e) {
            throw e;
        } catch (IOException e) {
            return Map.of();
        }
    }

    private static List<Path> filesOfInstances(Path directory) {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "archive-*.conf")) {
            found.forEach(files::add);
            return files;
        } catch (IOException | DirectoryIteratorException e) {
            return List.of();
        }
    }

    /** Returns the name of the service instance for a mount point, as {@code systemd-escape --path} prints it. */
    static String instance(String mountPoint) {
        String path = mountPoint.replaceAll("/+", "/").replaceAll("^/|/$", "");
        StringBuilder name = new StringBuilder();
        for (byte b : NameText.encode(path)) {
            if (b == '/') {
                name.append('-');
            } else if (b > 0 && (Character.isLetterOrDigit(b) || b == ':' || b == '_' || b == '.' && !name.isEmpty())) {
                name.append((char) b);
            } else {
                name.append("\\x").append(HexFormat.of().toHexDigits(b));
            }
        }
        return name.isEmpty() ? "-" : name.toString();
    }
}
