package org.scoutfs.archive.tape.status;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.scoutfs.libc.ShownText;

/**
 * Writes or reads the {@code NAME VALUE} lines of an agent's status whose names share a prefix. A missing line reads as
 * empty or 0.
 */
final class StatusLines {
    private final String prefix;
    private final Map<String, String> values;

    StatusLines(String prefix) {
        this(prefix, new LinkedHashMap<>());
    }

    StatusLines(String prefix, Map<String, String> values) {
        this.prefix = prefix;
        this.values = values;
    }

    StatusLines add(String name, Object value) {
        if (!value.toString().isEmpty()) {
            values.put(prefix + name, ShownText.of(value.toString()));
        }
        return this;
    }

    /** Adds one numbered line for each text. No text may be empty. */
    StatusLines addAll(String name, List<String> texts) {
        for (int i = 0; i < texts.size(); i++) {
            add(name + "_" + i, texts.get(i));
        }
        return this;
    }

    /** Adds one line with all words, separated by spaces. */
    StatusLines addWords(String name, List<String> words) {
        return add(name, words.stream().map(word -> word.replace(' ', '?')).collect(Collectors.joining(" ")));
    }

    String text() {
        StringBuilder text = new StringBuilder();
        values.forEach(
                (name, value) -> text.append(name).append(' ').append(value).append('\n'));
        return text.toString();
    }

    String get(String name) {
        return values.getOrDefault(prefix + name, "");
    }

    long number(String name) {
        return get(name).matches("\\d{1,18}") ? Long.parseLong(get(name)) : 0;
    }

    List<String> all(String name) {
        List<String> texts = new ArrayList<>();
        while (!get(name + "_" + texts.size()).isEmpty()) {
            texts.add(get(name + "_" + texts.size()));
        }
        return texts;
    }

    List<String> words(String name) {
        return Stream.of(get(name).split(" ")).filter(word -> !word.isEmpty()).toList();
    }
}
