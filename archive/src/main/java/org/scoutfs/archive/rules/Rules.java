package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.format.PinLimits;

/** The rules of a volume. The first rule that matches a file applies to it. Immutable. */
public final class Rules {
    /** The empty rules of a volume on which none were ever set. */
    public static final Rules NONE = new Rules("none", List.of(), PinLimits.DEFAULT);

    /** The substitute for rules that cannot be parsed: all files wait. */
    static final Rules UNREADABLE = new Rules(
            "unreadable",
            List.of(new Clause(
                    new Condition(List.of(), List.of(), 0, Long.MAX_VALUE, Set.of(), Set.of()),
                    Rule.UNPLACED,
                    true,
                    new Clause.Lines(1, 1, 1))),
            PinLimits.DEFAULT);

    private final String id;
    private final List<Clause> clauses;
    private final List<Condition> conditions;
    private final List<Rule> rules;
    private final PinLimits pins;
    private final boolean needsPaths;
    private final boolean needsNames;

    Rules(String id, List<Clause> clauses, PinLimits pins) {
        this.id = id;
        this.clauses = List.copyOf(clauses);
        this.conditions = clauses.stream().map(Clause::condition).toList();
        this.rules = clauses.stream().map(Clause::rule).toList();
        this.pins = pins;
        this.needsPaths =
                conditions.stream().anyMatch(condition -> !condition.path().isEmpty());
        this.needsNames = needsPaths
                || conditions.stream().anyMatch(condition -> !condition.names().isEmpty());
    }

    /** Returns an id without spaces that changes whenever rules are set, or their names come to mean other stores. */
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
        return needsPaths;
    }

    boolean needsNames() {
        return needsNames;
    }

    PathState root() {
        return new PathState(conditions);
    }

    List<Clause> clauses() {
        return clauses;
    }

    /** Returns the rule with an index. The index after the last of {@link #all} stands for the default rule. */
    Rule get(int number) {
        return number == rules.size() ? Rule.DEFAULT : rules.get(number);
    }

    /** Returns the index of the first rule that matches a file under one of its names. */
    int firstMatch(FileStat file, PathState directory, String name) {
        for (int i = 0; i < rules.size(); i++) {
            if (directory.matchesPath(i, name) && conditions.get(i).matchesExceptPath(file, name)) {
                return i;
            }
        }
        return rules.size();
    }

    /**
     * Returns the indexes of the rules that apply to the names of a file, in ascending order; empty if the path of any
     * name is unknown.
     */
    List<Integer> matchingRules(FileFacts file, Directories directories) {
        if (!needsNames()) {
            return List.of(firstMatch(file.stat(), root(), ""));
        }
        Set<Integer> numbers = new TreeSet<>();
        for (FileFacts.Link link : file.links()) {
            PathState directory = needsPaths() ? directories.state(link.directory()) : root();
            if (directory == null) {
                return List.of();
            }
            numbers.add(firstMatch(file.stat(), directory, link.name()));
        }
        return List.copyOf(numbers);
    }

    /** Returns the rule that applies to a file. */
    Rule of(FileFacts file, Directories directories) {
        if ((GatewayFlags.of(file) & GatewayFlags.NO_ARCHIVE) != 0) {
            return Rule.GATEWAY;
        }
        List<Integer> numbers = matchingRules(file, directories);
        if (numbers.isEmpty()) {
            return rules.stream().anyMatch(rule -> rule.stores() != null) ? Rule.UNPLACED : Rule.UNKNOWN;
        }
        Rule rule = numbers.size() == 1 ? get(numbers.getFirst()) : combine(numbers);
        boolean hasUnreadNames = needsNames() && file.stat().nlink() > FileFacts.MAX_LINKS;
        return hasUnreadNames && mayBeStricter(rule)
                ? new Rule(Rule.UNKNOWN.name(), rule.stores(), false, 0, false, Rule.UNSET, Rule.UNSET, Stub.NONE)
                : rule;
    }

    /**
     * Returns whether another hard link, by matching another rule, could give a file with this rule another store or
     * keep it online.
     */
    private boolean mayBeStricter(Rule rule) {
        return rule.stores() != null || rule.releases() && clauses.stream().anyMatch(Clause::keepsOnline);
    }

    /**
     * Returns the rule for a file whose names match different rules. The file goes to the stores of all of them, and
     * stays online if any of them says so. The times and the stub come from the first rule with the most stores.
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
