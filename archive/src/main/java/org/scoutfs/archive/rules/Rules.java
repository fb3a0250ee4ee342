package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.format.PinLimits;

/** The rules of a volume, of which the first that fits a file holds. Immutable. */
public final class Rules {
    /** Of a volume that never had any. */
    public static final Rules NONE = new Rules("none", List.of(), PinLimits.DEFAULT);

    /** In the place of rules that cannot be read. */
    static final Rules UNREADABLE = new Rules(
            "unreadable",
            List.of(new Clause(
                    new Condition(List.of(), List.of(), 0, Long.MAX_VALUE, Set.of(), Set.of()),
                    Rule.UNKNOWN,
                    true,
                    new Clause.Lines(1, 1, 1))),
            PinLimits.DEFAULT);

    private final String id;
    private final List<Clause> clauses;
    private final List<Condition> conditions;
    private final List<Rule> rules;
    private final PinLimits pins;

    Rules(String id, List<Clause> clauses, PinLimits pins) {
        this.id = id;
        this.clauses = List.copyOf(clauses);
        this.conditions = clauses.stream().map(Clause::condition).toList();
        this.rules = clauses.stream().map(Clause::rule).toList();
        this.pins = pins;
    }

    /**
     * Returns these rules after some stores were retired or lost: a rule that names one of them holds for all stores.
     */
    Rules without(Set<Long> ended) {
        Set<Long> named = new TreeSet<>(ended);
        named.removeIf(store -> rules.stream().noneMatch(rule -> rule.stores() != null && rule.includes(store)));
        return named.isEmpty()
                ? this
                : new Rules(
                        id + "-" + Long.toHexString(named.stream().reduce(0L, (a, b) -> a ^ b)),
                        clauses.stream()
                                .map(clause -> new Clause(
                                        clause.condition(),
                                        clause.rule().without(ended),
                                        clause.keepsOnline(),
                                        clause.lines()))
                                .toList(),
                        pins);
    }

    /** One word, which is new each time that rules are set, or lose a store. */
    public String id() {
        return id;
    }

    public List<Rule> all() {
        return rules;
    }

    public PinLimits pins() {
        return pins;
    }

    boolean needsPaths() {
        return conditions.stream().anyMatch(condition -> !condition.path().isEmpty());
    }

    boolean needsNames() {
        return needsPaths()
                || conditions.stream().anyMatch(condition -> !condition.names().isEmpty());
    }

    PathState root() {
        return new PathState(conditions);
    }

    List<Clause> clauses() {
        return clauses;
    }

    /** Returns the rule with a number. The number after those of {@link #all} is that of the default rule. */
    Rule get(int number) {
        return number == rules.size() ? Rule.DEFAULT : rules.get(number);
    }

    /** Returns the number of the first rule that fits one name of a file. */
    int first(FileStat file, PathState directory, String name) {
        for (int i = 0; i < rules.size(); i++) {
            if (directory.fits(i, name) && conditions.get(i).fits(file, name)) {
                return i;
            }
        }
        return rules.size();
    }

    /**
     * Returns the numbers of the rules that the names of a file have, ascending. It returns none if the path of a name
     * is not known.
     */
    List<Integer> fitting(FileFacts file, Directories directories) {
        if (!needsNames()) {
            return List.of(first(file.stat(), root(), ""));
        }
        Set<Integer> numbers = new TreeSet<>();
        for (FileFacts.Link link : file.links()) {
            PathState directory = needsPaths() ? directories.state(link.directory()) : root();
            if (directory == null) {
                return List.of();
            }
            numbers.add(first(file.stat(), directory, link.name()));
        }
        return List.copyOf(numbers);
    }

    /** Returns the rule that holds for a file. */
    Rule of(FileFacts file, Directories directories) {
        if ((GatewayFlags.of(file) & GatewayFlags.NO_ARCHIVE) != 0) {
            return Rule.GATEWAY;
        }
        List<Integer> numbers = fitting(file, directories);
        if (numbers.isEmpty()) {
            return Rule.UNKNOWN;
        }
        Rule rule = numbers.size() == 1 ? get(numbers.getFirst()) : combine(numbers);
        boolean hasUnreadNames = needsNames() && file.stat().nlink() > FileFacts.MAX_LINKS;
        return hasUnreadNames && mayBeStricter(rule) ? Rule.UNKNOWN : rule;
    }

    /** Whether one more name could give a file with this rule another store, or keep it online. */
    private boolean mayBeStricter(Rule rule) {
        return rule.stores() != null || rule.releases() && clauses.stream().anyMatch(Clause::keepsOnline);
    }

    /**
     * Returns the rule of a file whose names have several. No name takes a store away, or releases what another keeps
     * online. Times and stub are those of the first rule with the most stores.
     */
    private Rule combine(List<Integer> numbers) {
        Rule leading = get(numbers.getFirst());
        for (int number : numbers) {
            leading = get(number).copies() > leading.copies() ? get(number) : leading;
        }
        Rule combined = leading;
        for (int number : numbers) {
            combined = combined.joined(
                    get(number), number < clauses.size() && clauses.get(number).keepsOnline());
        }
        return combined;
    }
}
