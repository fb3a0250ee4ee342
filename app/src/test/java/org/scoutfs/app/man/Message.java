package org.scoutfs.app.man;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What commands and logs say, as {@code messages.txt} has it.
 *
 * @param section what it is about
 * @param cause in sentences
 * @param advice what to do, in sentences; empty if nothing is to be done
 */
record Message(String section, List<Text> patterns, String cause, String advice) {
    /**
     * One of its wordings.
     *
     * @param ofTheModule whether the kernel module logs it as well
     * @param level of the log, or {@code command}
     */
    record Text(boolean ofTheModule, String level, String text) {}

    private static final Pattern TEXT = Pattern.compile("(module )?(command|info|warning|error): (.*)");

    static List<Message> all() throws IOException {
        List<Message> all = new ArrayList<>();
        String section = "";
        for (String entry : file().split("\n\n")) {
            if (entry.startsWith("# ")) {
                section = entry.substring(2);
            } else if (!section.isEmpty()) {
                all.add(of(section, entry));
            }
        }
        return all;
    }

    private static Message of(String section, String entry) {
        List<Text> texts = new ArrayList<>();
        String cause = "";
        String advice = "";
        for (String line : entry.split("\n")) {
            Matcher text = TEXT.matcher(line);
            if (text.matches()) {
                texts.add(new Text(
                        text.group(1) != null, text.group(2), text.group(3).replace("|", "")));
            } else if (line.startsWith("> ")) {
                advice = line.substring(2);
            } else {
                cause = line;
            }
        }
        return new Message(section, texts, cause, advice);
    }

    private static String file() throws IOException {
        try (InputStream file = Objects.requireNonNull(Message.class.getResourceAsStream("messages.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }

    List<String> texts() {
        return patterns.stream().map(Text::text).toList();
    }
}
