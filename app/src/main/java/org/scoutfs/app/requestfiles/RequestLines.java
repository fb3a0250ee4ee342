package org.scoutfs.app.requestfiles;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;

/** Turns the text of a request into command lines. It is read as people write it on Windows, too. */
final class RequestLines {
    private static final int MAX_CALLS = 100;

    /** What Windows puts before a path: a drive letter, or a server and its share. */
    private static final Pattern SHARE = Pattern.compile("^(?:[A-Za-z]:|\\\\\\\\[^\\\\]+\\\\[^\\\\]+)(?:\\\\|$)");

    private static final Map<String, List<String>> COMMANDS = Map.of(
            "state", List.of("state"),
            "stage", List.of("stage", "--no-wait"),
            "release", List.of("release", "--no-wait"),
            "pin", List.of("pin", "--no-wait"),
            "unpin", List.of("pin", "--cancel"),
            "deleted", List.of("ls", "--deleted"),
            "undelete", List.of("undelete"));

    /** Lines that follow each other and have the same command. */
    record Call(String verb, List<String> command, List<String> paths) {
        String[] words() {
            return Stream.of(List.of("archive"), command, List.of("--"), paths)
                    .flatMap(List::stream)
                    .toArray(String[]::new);
        }

        String shown() {
            return verb + " " + ShownText.of(paths.getFirst())
                    + (paths.size() == 1 ? "" : " and " + (paths.size() - 1) + " more");
        }
    }

    private RequestLines() {}

    /** @throws FsException for the first line that is wrong */
    static List<Call> parse(String text) throws FsException {
        if (text.startsWith("{\\rtf")) {
            throw wrong("the request is rich text. Save it as plain text");
        }
        List<Call> calls = new ArrayList<>();
        int number = 0;
        for (String raw : text.lines().toList()) {
            number++;
            String line = PastedText.strip(raw);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            try {
                add(calls, line);
            } catch (FsException e) {
                throw new FsException(Errno.EINVAL, "line " + number + " " + e.getMessage());
            }
        }
        if (calls.isEmpty()) {
            throw wrong("the request has no command. Write a line such as: state results");
        }
        return calls;
    }

    private static void add(List<Call> calls, String line) throws FsException {
        if (line.indexOf(0) >= 0 || !StandardCharsets.UTF_8.newEncoder().canEncode(line)) {
            throw wrong("is not UTF-8. Save the request as UTF-8");
        }
        String[] words = firstWordAndRest(line);
        String verb = words[0].toLowerCase(Locale.ROOT);
        List<String> command = new ArrayList<>(COMMANDS.getOrDefault(verb, List.of()));
        if (command.isEmpty()) {
            throw wrong("must begin with state, stage, release, pin, unpin, deleted or undelete");
        }
        if (verb.equals("pin")) {
            words = firstWordAndRest(words[1]);
            if (words[1].isEmpty() || !Character.isDigit(words[0].charAt(0))) {
                throw wrong("needs a span of time and a path, as in: pin 2w results");
            }
            command.add("--for=" + words[0]);
        }
        String path = path(words[1]);
        if (calls.isEmpty() || !calls.getLast().command.equals(command) || verb.equals("deleted")) {
            if (calls.size() == MAX_CALLS) {
                throw wrong("begins a further group of commands, and " + MAX_CALLS
                        + " are allowed. Put lines with the same command together");
            }
            calls.add(new Call(verb, command, new ArrayList<>()));
        }
        calls.getLast().paths.add(path);
    }

    /** Returns a relative path or one from Windows' "Copy as path" as an argument for a command. */
    private static String path(String typed) throws FsException {
        String unquoted = typed.replaceFirst("(?s)^\"(.*)\"$", "$1");
        if (unquoted.isEmpty()) {
            throw wrong("needs a path");
        }
        String path = SHARE.matcher(unquoted).replaceFirst("").replace('\\', '/');
        if (path.startsWith("/") || path.contains("://")) {
            throw wrong("needs a path that begins at the top of the share, such as results/run1");
        }
        if (List.of(path.split("/")).contains("..")) {
            throw wrong("has '..' in its path. Paths begin at the top of the share");
        }
        // A command takes a lone hyphen for standard input.
        return path.isEmpty() ? "." : path.equals("-") ? "./-" : path.replaceFirst("/$", "");
    }

    private static String[] firstWordAndRest(String text) {
        int blank = PastedText.withPlainBlanks(text).indexOf(' ');
        return blank < 0
                ? new String[] {text, ""}
                : new String[] {text.substring(0, blank), PastedText.strip(text.substring(blank))};
    }

    private static FsException wrong(String why) {
        return new FsException(Errno.EINVAL, why);
    }
}
