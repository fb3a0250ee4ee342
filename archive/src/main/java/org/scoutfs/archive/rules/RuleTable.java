package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.PastedText;
import org.tomlj.TomlArray;
import org.tomlj.TomlPosition;
import org.tomlj.TomlTable;
import picocli.CommandLine.TypeConversionException;

/** Reads the values of one TOML table of a rules file. Its errors give the line number. */
final class RuleTable {
    private final TomlTable table;
    private final int line;

    /** @param keys all keys that are allowed in the table */
    RuleTable(TomlTable table, int line, List<String> keys) throws BadRulesException {
        this.table = table;
        this.line = line;
        for (String key : table.keySet()) {
            if (!keys.contains(key)) {
                throw error(key, "unknown key; there are " + String.join(", ", keys));
            }
        }
    }

    boolean has(String key) {
        return table.contains(List.of(key));
    }

    BadRulesException error(String key, String cause) {
        return new BadRulesException(line(key), PastedText.explained(key + ": " + cause));
    }

    /** Returns the line with which the table begins. */
    int line() {
        return line;
    }

    /** Returns the line of a key, or that of the table if the key is missing. */
    int line(String key) {
        TomlPosition position = table.inputPositionOf(List.of(key));
        return position == null ? line : position.line();
    }

    /** Returns a nested table, or null if the key is missing. */
    @Nullable
    RuleTable table(String key, List<String> keys) throws BadRulesException {
        return switch (table.get(List.of(key))) {
            case null -> null;
            case TomlTable inner -> new RuleTable(inner, line(key), keys);
            default -> throw error(key, "expected a section [" + key + "]");
        };
    }

    List<RuleTable> tables(String key, List<String> keys) throws BadRulesException {
        List<RuleTable> all = new ArrayList<>();
        Object value = table.get(List.of(key));
        for (Object each :
                value == null ? List.of() : value instanceof TomlArray array ? array.toList() : List.of("")) {
            if (!(each instanceof TomlTable inner)) {
                throw error(key, "expected sections [[" + key + "]], with two brackets");
            }
            int first = value instanceof TomlArray array
                    ? array.inputPositionOf(all.size()).line()
                    : line(key);
            all.add(new RuleTable(inner, first, keys));
        }
        return all;
    }

    /** Returns a key's text or number, or its list of them, as texts; empty if the key is missing. */
    List<String> texts(String key) throws BadRulesException {
        Object value = table.get(List.of(key));
        if (value == null) {
            return List.of();
        }
        List<String> texts = new ArrayList<>();
        for (Object each : value instanceof TomlArray array ? array.toList() : List.of(value)) {
            if (!(each instanceof String || each instanceof Long)
                    || each.toString().isEmpty()) {
                throw error(key, "expected a text in quotes that is not empty, or a whole number");
            }
            texts.add(each.toString());
        }
        if (texts.isEmpty()) {
            throw error(key, "the list is empty");
        }
        return texts;
    }

    String text(String key, String otherwise) throws BadRulesException {
        List<String> texts = texts(key);
        if (texts.size() > 1) {
            throw error(key, "expected one value, not a list");
        }
        return texts.isEmpty() ? otherwise : texts.getFirst();
    }

    /** Returns a key's boolean value; true if the key is missing. */
    boolean flag(String key) throws BadRulesException {
        return switch (table.get(List.of(key))) {
            case null -> true;
            case Boolean flag -> flag;
            default -> throw error(key, "expected true or false, without quotes");
        };
    }

    long size(String key, long otherwise) throws BadRulesException {
        return number(key, otherwise, new ByteSizes.SizeConverter()::convert);
    }

    long seconds(String key, long otherwise, Function<String, Long> spans) throws BadRulesException {
        return number(key, otherwise, spans);
    }

    private long number(String key, long otherwise, Function<String, Long> converter) throws BadRulesException {
        try {
            long number = has(key) ? converter.apply(text(key, "")) : otherwise;
            if (has(key) && (number < 0 || number >= 1L << 59)) {
                throw error(key, "the number is negative or too large");
            }
            return number;
        } catch (TypeConversionException e) {
            throw error(key, e.getMessage() + (e instanceof BadValue value ? "; expected " + value.expected() : ""));
        }
    }
}
