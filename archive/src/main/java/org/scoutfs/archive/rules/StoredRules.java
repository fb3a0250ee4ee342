package org.scoutfs.archive.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.PatternParser.Syntax;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.PinLimits;

/**
 * The attribute {@link PinLimits#RULES} of the root directory: a line for programs, then the text as it was given. That
 * line has the numbers of the users and stores that the text names, since other hosts may know them by other names.
 *
 * <pre>pin_bytes=N pin_seconds=N id=HEX user:NAME=UID store:NAME=ID      names URL-encoded, numbers decimal</pre>
 *
 * <p>Earlier releases take brackets, braces and backslashes in a pattern for plain characters, and so does this one
 * unless the line has the word {@code patterns=shell}. Only a text that uses them gets that word. It is then stored as
 * comments behind {@link #STAND_IN}, which is all that an earlier agent sees. A text that it could not read would not
 * do: a running agent then keeps its former rules, and releases by them.
 */
public final class StoredRules {
    /** Of the text. With the first line it fits an attribute. */
    public static final int MAX_BYTES = 48 << 10;

    private static final String SHELL_WORD = "patterns=shell";

    /** Stored texts begin with this, so it must never change. */
    private static final String STAND_IN = """
        [[rule]]
        name = "the rules need a later release of the agent"
        release = false
        #\
        """;

    private StoredRules() {}

    /** Gives the numbers of names; null for an unknown one. */
    public record Names(Function<String, @Nullable Long> users, Function<String, @Nullable Long> stores) {
        @Nullable
        Long user(String name) {
            return users.apply(name);
        }

        @Nullable
        Long store(String name) {
            return stores.apply(name);
        }
    }

    /**
     * The value of the attribute for a text.
     *
     * @param id random
     */
    public static String encode(String text, Names names, long id) throws BadRulesException {
        Map<String, Long> used = new TreeMap<>();
        Names noting = new Names(
                name -> used.computeIfAbsent("user:" + name, _ -> names.user(name)),
                name -> used.computeIfAbsent("store:" + name, _ -> names.store(name)));
        RulesParser parser = new RulesParser(noting, Syntax.SHELL);
        Rules rules = parser.parse(HexFormat.of().toHexDigits(id), text);
        StringBuilder line = new StringBuilder(rules.pins().text() + " id=" + rules.id());
        used.forEach((name, number) -> line.append(' ')
                .append(URLEncoder.encode(name, UTF_8))
                .append('=')
                .append(number));
        return parser.dependsOnSyntax()
                ? line + " " + SHELL_WORD + "\n" + STAND_IN + text.replaceAll("\r\n?|\n", "$0#")
                : line + "\n" + text;
    }

    /** @param value of the attribute */
    public static Rules decode(String value) throws BadRulesException {
        try {
            String id = words(value).getOrDefault("id", "");
            if (!id.matches("\\p{XDigit}{16}")) {
                throw new BadRulesException(1, "'scoutfs archive rules --set' has not written it");
            }
            return parser(value).parse(id, text(value));
        } catch (IllegalArgumentException e) {
            throw new BadRulesException(1, "it is damaged: " + e.getMessage());
        }
    }

    private static RulesParser parser(String value) {
        Map<String, String> words = words(value);
        Function<String, @Nullable Long> number =
                name -> words.containsKey(name) ? Long.valueOf(words.get(name)) : null;
        return new RulesParser(
                new Names(name -> number.apply("user:" + name), name -> number.apply("store:" + name)),
                hasShellPatterns(value) ? Syntax.SHELL : Syntax.SIMPLE);
    }

    /** The ids of the stores that the text names, by those names; none if the value is damaged. */
    public static Map<String, Long> stores(String value) {
        Map<String, Long> stores = new TreeMap<>();
        try {
            words(value).forEach((name, number) -> {
                if (name.startsWith("store:")) {
                    stores.put(name.substring("store:".length()), Long.valueOf(number));
                }
            });
            return stores;
        } catch (IllegalArgumentException e) {
            return Map.of();
        }
    }

    private static Map<String, String> words(String value) {
        Map<String, String> words = new HashMap<>();
        for (String word : value.lines().findFirst().orElse("").split(" ")) {
            String[] pair = word.split("=", 2);
            words.put(URLDecoder.decode(pair[0], UTF_8), pair[pair.length - 1]);
        }
        return words;
    }

    /** As it was given. */
    public static String text(String value) {
        String stored = value.substring(value.indexOf('\n') + 1);
        return hasShellPatterns(value) ? stored.substring(STAND_IN.length()).replaceAll("([\r\n])#", "$1") : stored;
    }

    /** Whether the rules have patterns that agents of earlier releases do not know. Those then release nothing. */
    public static boolean hasShellPatterns(String value) {
        int end = value.indexOf('\n') + 1;
        return value.startsWith(" " + SHELL_WORD + "\n" + STAND_IN, end - SHELL_WORD.length() - 2);
    }

    /** Whether an earlier release has stored patterns that would mean something else if the text were set again. */
    public static boolean hasOutdatedPatterns(String value) {
        try {
            RulesParser parser = parser(value);
            parser.parse("", text(value));
            return parser.dependsOnSyntax() && !hasShellPatterns(value);
        } catch (BadRulesException | IllegalArgumentException e) {
            return false;
        }
    }

    /** Null if the volume never had rules. */
    public static @Nullable String read(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return root.record(PinLimits.RULES);
        }
    }

    /** Durable on return. */
    public static void write(Volume volume, String value) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(PinLimits.RULES, value);
        }
        volume.sync();
    }
}
