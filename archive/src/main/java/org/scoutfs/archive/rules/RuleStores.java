package org.scoutfs.archive.rules;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;
import org.tomlj.Toml;

/**
 * Says which stores the names in the rules mean now. A name means the store that had it when the rules were set. While
 * that store gets no copies, its heir takes its place, or else the store that has got its name; and so on, through a
 * chain. This is derived from the settings each time, so a store that is taken back has its place again.
 */
public final class RuleStores {
    /** A store that was added longer ago is no longer taken for a replacement. */
    private static final long NEW_SECONDS = TimeUnit.DAYS.toSeconds(30);

    private static final String QUOTED = "\"(?:[^\"\\\\\n]++|\\\\.)*+\"|'[^'\n]*+'";
    private static final String COMMENT = "#[^\n]*+";
    private static final String BLANKS = "[\\s\\p{Zs}\\p{Cf}]*+";

    /** Finds the values of the key {@code stores} as group 1, and passes over other texts and comments. */
    private static final Pattern VALUE = Pattern.compile(
            "(?:stores|\"stores\"|'stores')%3$s=%3$s(\\[(?:%1$s|%2$s|[^\\]])*+]|(?:%1$s)++|\\d++)|%1$s|%2$s"
                    .formatted(QUOTED, COMMENT, BLANKS));

    private static final Pattern NAME = Pattern.compile("((?:" + QUOTED + ")++|\\d++)|" + COMMENT);

    private final String stored;
    private final ArchiveSettings settings;

    /**
     * Files that are neither archived nor released, because their rule has no store in use.
     *
     * @param rule the name of the rule; empty if the rules cannot be read, so that all files wait
     * @param stores the stores that the rule names, as far as the volume knows them
     */
    public record Gap(String rule, List<KnownStore> stores) {
        public String problem() {
            if (rule.isEmpty()) {
                return "the rules cannot be read, so no file is archived or released";
            }
            return "the rule '" + ShownText.of(rule) + "' has no store in use"
                    + stores.stream()
                            .map(store -> ", since " + store.name() + " is "
                                    + store.state().word())
                            .collect(Collectors.joining())
                    + ", so its files are neither archived nor released";
        }

        public String advice() {
            return (stores.isEmpty()
                            ? ""
                            : "add a store with the name " + stores.getFirst().name() + ", or ")
                    + "set the rules again with 'scoutfs archive rules --set'";
        }

        public String text() {
            return problem() + ": " + advice();
        }
    }

    /** @param stored the value that {@link StoredRules#read} returns; empty if there are no rules */
    RuleStores(String stored, ArchiveSettings settings) {
        this.stored = stored;
        this.settings = settings;
    }

    /** Reads the rules of a volume. Only root finds any. */
    public static RuleStores read(Volume volume, ArchiveSettings settings) throws FsException {
        return new RuleStores(Objects.requireNonNullElse(StoredRules.read(volume), ""), settings);
    }

    /** Returns the id of the last store in the chain of each name. That store may be out of use. */
    private Map<String, Long> successors() {
        return StoredRules.stores(stored).entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, named -> successor(named.getKey(), named.getValue())));
    }

    private long successor(String name, long id) {
        Set<Long> seen = new HashSet<>();
        long last = id;
        for (KnownStore store = settings.store(id); store != null && seen.add(store.id()); store = next(name, store)) {
            last = store.id();
        }
        return last;
    }

    private @Nullable KnownStore next(String name, KnownStore store) {
        if (!store.state().isEnded()) {
            return null;
        }
        if (store.heir() != 0 || store.namesake() != 0) {
            return settings.store(store.heir() != 0 ? store.heir() : store.namesake());
        }
        // The settings may lack the namesake of a store that was renamed from cold to cold-lost.
        return store.name().startsWith(name + "-" + store.state().word()) ? settings.findStore(name) : null;
    }

    /** Returns the stored value with the stores that get the copies now. */
    String acting() {
        Set<Long> ended = settings.ids(KnownStore.State::isEnded);
        return StoredRules.withStores(
                stored,
                successors().entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                named -> ended.contains(named.getValue()) ? Rule.NO_STORE : named.getValue())));
    }

    /** Returns the text of the rules, with the present name of each store that the written one no longer means. */
    public String text() {
        Map<String, Long> successors = successors();
        return VALUE.matcher(StoredRules.text(stored)).replaceAll(found -> {
            String value = found.group(1);
            return Matcher.quoteReplacement(
                    value == null
                            ? found.group()
                            : found.group().substring(0, found.start(1) - found.start())
                                    + NAME.matcher(value)
                                            .replaceAll(name ->
                                                    Matcher.quoteReplacement(renamed(name.group(), successors))));
        });
    }

    private String renamed(String token, Map<String, Long> successors) {
        String name = PastedText.strip(String.valueOf(Toml.parse("a=" + token).get("a")));
        Long id = token.startsWith("#") ? null : successors.get(name);
        KnownStore store = id == null ? null : settings.store(id);
        return store == null || store.equals(settings.findStore(name)) ? token : '"' + store.name() + '"';
    }

    /** Returns the rules whose files wait for the administrator. A volume that knows no stores has none. */
    public List<Gap> gaps() {
        List<Gap> gaps = new ArrayList<>();
        try {
            Set<Long> active = settings.ids(KnownStore.State.ACTIVE::equals);
            for (Rule rule : settings.stores().isEmpty() ? List.<Rule>of() : rules()) {
                if (rule.archives() && rule.stores() != null && active.stream().noneMatch(rule::includes)) {
                    gaps.add(new Gap(
                            rule.name(),
                            settings.stores().stream()
                                    .filter(store -> rule.includes(store.id()))
                                    .toList()));
                }
            }
        } catch (BadRulesException e) {
            gaps.add(new Gap("", List.of()));
        }
        return gaps;
    }

    private List<Rule> rules() throws BadRulesException {
        return stored.isEmpty()
                ? List.of()
                : StoredRules.decode(StoredRules.withStores(stored, successors()))
                        .all();
    }

    /** Returns the names of the rules that send files to a store, and not to the one that is to be its heir. */
    public List<String> leavingOut(KnownStore heir, KnownStore store) {
        long present = successor(store.name(), store.id());
        try {
            return rules().stream()
                    .filter(rule -> rule.includes(present) && !rule.includes(heir.id()))
                    .map(Rule::name)
                    .toList();
        } catch (BadRulesException e) {
            return List.of(Rule.UNKNOWN.name());
        }
    }

    /** Whether a store was added lately, and after the rules were set, so that they do not leave it out on purpose. */
    public boolean isNew(KnownStore store, long nowSeconds) {
        return settings.stores().indexOf(store) >= StoredRules.knownStores(stored)
                && store.sinceSeconds() >= nowSeconds - NEW_SECONDS;
    }
}
