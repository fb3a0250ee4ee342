package org.scoutfs.archive.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.PatternParser.Syntax;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;
import org.scoutfs.format.PinLimits;

/**
 * Reads and writes the rules in the attribute {@link PinLimits#RULES} of the root directory. Its value is a header line
 * for programs, followed by the text as it was given. The header has the ids of the users and stores that the text
 * mentions, since other hosts may know them by other names. It also says how many stores the volume knew then. An empty
 * value says that the volume has no rules.
 *
 * <pre>pin_bytes=N pin_seconds=N id=HEX known=N user:NAME=UID store:NAME=ID   names URL-encoded, numbers decimal</pre>
 *
 * <p>Brackets, braces and backslashes in a pattern are plain characters, unless the header has the word
 * {@code patterns=shell}. A stored text may stand as comments behind {@link #WRAPPER}.
 */
public final class StoredRules {
    /** The maximum size of the rules text, so that it fits into an attribute together with the header line. */
    public static final int MAX_BYTES = 48 << 10;

    private static final String ID = "\\p{XDigit}{16}";

    private static final String WRAPPER =
            "[[rule]]\nname = \"the rules need a later release of the agent\"\nrelease = false\n#";

    private StoredRules() {}

    /** Looks up the ids of users and stores by name. Each function returns null for an unknown name. */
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
     * Parses a rules text, and returns the attribute value that stores it.
     *
     * @param id a random number that identifies these rules
     */
    public static String encode(String text, Names names, long id) throws BadRulesException {
        Map<String, Long> used = new TreeMap<>();
        Names noting = new Names(
                name -> used.computeIfAbsent("user:" + name, _ -> names.user(name)),
                name -> used.computeIfAbsent("store:" + name, _ -> names.store(name)));
        Rules rules = new RulesParser(noting, Syntax.SHELL)
                .forNewRules()
                .parse(HexFormat.of().toHexDigits(id), text);
        StringBuilder line = new StringBuilder(rules.pins().text() + " id=" + rules.id());
        used.forEach((name, number) -> line.append(' ')
                .append(URLEncoder.encode(name, UTF_8))
                .append('=')
                .append(number));
        return line + " patterns=shell\n" + text;
    }

    /** Parses the rules in a value of the attribute. */
    public static Rules decode(String value) throws BadRulesException {
        try {
            String id = words(value).getOrDefault("id", "");
            if (!id.matches(ID)) {
                throw new BadRulesException(1, "the rules were not written by 'scoutfs archive rules --set'");
            }
            return parser(value).parse(id, text(value));
        } catch (IllegalArgumentException e) {
            throw new BadRulesException(1, "the stored rules are damaged: " + e.getMessage());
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

    /** Returns the ids of the stores that the stored rules mention, by name; empty if the value is damaged. */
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

    /** Returns a value in which names mean other stores. Its id differs if any store does. */
    static String withStores(String value, Map<String, Long> stores) {
        String[] parts = value.split("\n", 2);
        String id = words(value).getOrDefault("id", "");
        if (stores.equals(stores(value)) || parts.length < 2 || !id.matches(ID)) {
            return value;
        }
        long otherId = HexFormat.fromHexDigitsToLong(id);
        String header = parts[0];
        for (Map.Entry<String, Long> store : new TreeMap<>(stores).entrySet()) {
            String word = " " + URLEncoder.encode("store:" + store.getKey(), UTF_8) + "=";
            header = header.replaceFirst(Pattern.quote(word) + "\\S+", word + store.getValue());
            otherId = 31 * otherId + store.getValue();
        }
        return header.replace(" id=" + id, " id=" + HexFormat.of().toHexDigits(otherId)) + "\n" + parts[1];
    }

    /** Returns how many stores the volume knew when the rules were set; any number of them if that was not noted. */
    static int knownStores(String value) {
        String count = words(value).getOrDefault("known", "");
        return count.matches("\\d{1,9}") ? Integer.parseInt(count) : Integer.MAX_VALUE;
    }

    private static String withKnownStores(String value, ArchiveSettings settings) {
        return value.replaceFirst(" id=" + ID, "$0 known=" + settings.stores().size());
    }

    private static Map<String, String> words(String value) {
        Map<String, String> words = new HashMap<>();
        for (String word : value.lines().findFirst().orElse("").split(" ")) {
            String[] pair = word.split("=", 2);
            words.put(URLDecoder.decode(pair[0], UTF_8), pair[pair.length - 1]);
        }
        return words;
    }

    /** Returns the rules text in an attribute value, as the administrator gave it. */
    public static String text(String value) {
        String stored = value.substring(value.indexOf('\n') + 1);
        return stored.startsWith(WRAPPER) ? stored.substring(WRAPPER.length()).replaceAll("([\r\n])#", "$1") : stored;
    }

    private static boolean hasShellPatterns(String value) {
        return "shell".equals(words(value).get("patterns"));
    }

    /** Returns whether the stored patterns would change their meaning if the text were set again. */
    public static boolean hasOutdatedPatterns(String value) {
        try {
            RulesParser parser = parser(value);
            parser.parse("", text(value));
            return parser.dependsOnSyntax() && !hasShellPatterns(value);
        } catch (BadRulesException | IllegalArgumentException e) {
            return false;
        }
    }

    /** Returns the value of the attribute, or null if the volume never had rules. */
    public static @Nullable String read(Volume volume) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            String value = root.record(PinLimits.RULES);
            return value == null ? root.record(PinLimits.FORMER_RULES) : value.isEmpty() ? null : value;
        }
    }

    /** Sets the attribute, and syncs the volume so that the value is durable. */
    public static void write(Volume volume, String value) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(PinLimits.RULES, withKnownStores(value, ArchiveSettings.read(volume)));
        }
        volume.sync();
    }

    /**
     * Takes over the rules of {@link PinLimits#FORMER_RULES}, or notes that there are none, unless the volume has
     * {@link PinLimits#RULES}. After that, a copy of another root's attributes cannot bring any rules.
     *
     * @return the rules that act; null if there are none
     */
    public static @Nullable String keep(Volume volume) throws FsException {
        ArchiveSettings settings = ArchiveSettings.read(volume);
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            if (root.record(PinLimits.RULES) == null) {
                String former = root.record(PinLimits.FORMER_RULES);
                String value = former == null ? "" : withKnownStores(former, settings);
                boolean _ = root.replaceRecord(new RecordChange(Volume.ROOT, PinLimits.RULES, null, value));
            }
        }
        String stored = read(volume);
        return stored == null ? null : new RuleStores(stored, settings).acting();
    }
}
