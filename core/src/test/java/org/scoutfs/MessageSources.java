package org.scoutfs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The sources of all modules and the scripts beside them, with texts in one piece that stand there in parts. */
final class MessageSources {
    private static final Path ROOT = Path.of("..");
    private static final Pattern BETWEEN_PARTS = Pattern.compile("\"\\s*\\+\\s*\"");
    private static final Pattern VALUE = Pattern.compile("\\b[A-Z][A-Z_]*\\b|\\.\\.\\.|\\b\\d[\\w.]*");

    /** So much of a message can be found, and says which one it is. */
    private static final int TELLING_LENGTH = 9;

    /** These quote messages. */
    private static final List<Path> PAGES = List.of(Path.of("packaging/man"), Path.of("packaging/monitoring"));

    private final Map<Path, String> files = new HashMap<>();

    MessageSources() throws IOException {
        List<Path> folders = new ArrayList<>(List.of(ROOT.resolve("packaging"), ROOT.resolve("scoutfs")));
        for (String module : List.of("core", "fuse", "common", "archive", "tape", "app")) {
            folders.add(ROOT.resolve(module).resolve("src/main/java"));
        }
        for (Path folder : folders) {
            try (Stream<Path> found = Files.walk(folder)) {
                for (Path file : found.filter(MessageSources::isSource).toList()) {
                    files.put(
                            ROOT.relativize(file),
                            BETWEEN_PARTS
                                    .matcher(Files.readString(file))
                                    .replaceAll("")
                                    .replace("\\\"", "\""));
                }
            }
        }
    }

    private static boolean isSource(Path file) {
        return Files.isRegularFile(file) && PAGES.stream().noneMatch(ROOT.relativize(file)::startsWith);
    }

    /**
     * Those that are nowhere any more. Of a message the words between names, which stand in capitals, numbers and
     * {@code ...}, are looked for, all in one file; if {@code |} parts it, each part by itself.
     */
    List<String> missing(List<String> messages) {
        return messages.stream().filter(message -> !have(message)).toList();
    }

    private boolean have(String message) {
        List<List<String>> parts =
                Arrays.stream(message.split("\\|")).map(MessageSources::words).toList();
        return parts.stream().flatMap(List::stream).anyMatch(word -> word.length() >= TELLING_LENGTH)
                && parts.stream()
                        .allMatch(words -> files.values().stream()
                                .anyMatch(source -> words.stream().allMatch(source::contains)));
    }

    private static List<String> words(String part) {
        return Arrays.stream(VALUE.split(part))
                .map(words -> words.replaceAll("^[^\\p{L}]+|[^\\p{L}]+$", ""))
                .filter(words -> !words.isEmpty())
                .toList();
    }

    /** Text by file. */
    Map<Path, String> files() {
        return files;
    }
}
