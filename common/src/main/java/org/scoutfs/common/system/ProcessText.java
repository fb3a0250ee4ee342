package org.scoutfs.common.system;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.libc.ShownText;

/**
 * What one process tells another, as text of {@link NameText}: its arguments and its environment are bytes, of which
 * the JVM makes text as the locale says, so that names in another encoding are lost. Here they are not.
 */
public final class ProcessText {
    private static final Path ARGUMENTS = ProcessFiles.path(ProcessFiles.SELF, "cmdline");
    private static final Path ENVIRONMENT = ProcessFiles.path(ProcessFiles.SELF, "environ");

    private ProcessText() {}

    /** @param args as {@code main} got them */
    public static String[] arguments(String... args) {
        return arguments(args, ARGUMENTS);
    }

    /** The last words of the process's command line are those that {@code main} gets. */
    static String[] arguments(String[] args, Path commandLine) {
        if (Arrays.stream(args).allMatch(NameText::isAscii)) {
            return args;
        }
        List<String> words = words(commandLine);
        return words.size() <= args.length
                ? args
                : words.subList(words.size() - args.length, words.size()).toArray(String[]::new);
    }

    /** A variable of the environment that this process was started with; null if it is not set. */
    public static @Nullable String environment(String name) {
        return environment(name, System.getenv(name), ENVIRONMENT);
    }

    static @Nullable String environment(String name, @Nullable String value, Path environment) {
        if (value == null || NameText.isAscii(value)) {
            return value;
        }
        String start = name + "=";
        return words(environment).stream()
                .filter(word -> word.startsWith(start))
                .map(word -> word.substring(start.length()))
                .findFirst()
                .orElse(value);
    }

    /** The words with which a process was started; none if it has ended. */
    public static List<String> commandLine(long pid) {
        return words(ProcessFiles.path(pid, "cmdline"));
    }

    /** The variables with which a process was started, each as {@code NAME=VALUE}; none if it has ended. */
    public static List<String> environment(long pid) {
        return words(ProcessFiles.path(pid, "environ"));
    }

    /** Each ends with a NUL. None where there is no /proc. */
    private static List<String> words(Path file) {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(file);
        } catch (IOException e) {
            return List.of();
        }
        List<String> words = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == 0) {
                words.add(NameText.decode(Arrays.copyOfRange(bytes, from, i)));
                from = i + 1;
            }
        }
        return words;
    }

    /**
     * A command line for {@link ProcessBuilder} that gives a program exactly these words. If the JVM would change one,
     * a shell gets them all in octal, and then becomes the program.
     */
    public static List<String> command(List<String> words) {
        return words.stream().allMatch(ProcessText::isInLocale) ? words : throughShell(words, "");
    }

    /** Starts a program with exactly these words, and with exactly this environment instead of that of this process. */
    public static ProcessBuilder builder(List<String> words, Map<String, String> environment) {
        ProcessBuilder builder = new ProcessBuilder();
        builder.environment().clear();
        StringBuilder exports = new StringBuilder();
        environment.forEach((name, value) -> {
            // A value may be a password, so it stays off the command line.
            builder.environment().put(name, isInLocale(value) ? value : NameText.octal(value));
            if (!isInLocale(value)) {
                // The slash keeps the shell from taking newlines off the end.
                exports.append("%1$s=$(printf \"$%1$s/\"); %1$s=${%1$s%%/}; ".formatted(name));
            }
        });
        return builder.command(exports.isEmpty() ? command(words) : throughShell(words, exports.toString()));
    }

    private static List<String> throughShell(List<String> words, String before) {
        String line = words.stream().map(ShownText::asArgument).collect(Collectors.joining(" ", before + "exec ", ""));
        return List.of("/bin/sh", "-c", "eval \"$(printf \"$1\")\"", "sh", NameText.octal(line));
    }

    /** Whether the JVM passes it on as it is. */
    private static boolean isInLocale(String text) {
        Charset locale = Charset.forName(System.getProperty("sun.jnu.encoding"), Charset.defaultCharset());
        return Arrays.equals(NameText.encode(text), text.getBytes(locale));
    }
}
