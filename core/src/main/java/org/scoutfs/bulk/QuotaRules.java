package org.scoutfs.bulk;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaLimit;
import org.scoutfs.format.QuotaOwner;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.UsageTotal;
import org.scoutfs.vfs.ArchiveQueries.RulePosition;
import org.scoutfs.vfs.ArchiveQueries.Rules;

/** The quota rules of a volume at one moment, by owner: {@link QuotaLimit}s, and rules on {@link UsageTotal}s. */
public final class QuotaRules {
    /** The greatest unsigned number. */
    public static final long NO_LIMIT = -1L;

    private static final int BATCH = 1024;

    private final Map<QuotaOwner, List<QuotaLimit>> limits = new TreeMap<>();
    private final Map<QuotaOwner, List<QuotaRule>> usageRulesOfOne = new HashMap<>();
    private final List<QuotaRule> usageRulesOfAll = new ArrayList<>();

    /** Lists rules from a place on. */
    @FunctionalInterface
    public interface Source {
        Rules rules(RulePosition from, int limit) throws FsException;
    }

    private QuotaRules() {}

    public static QuotaRules read(Source source) throws FsException {
        QuotaRules all = new QuotaRules();
        Rules some = source.rules(new RulePosition(0, 0), BATCH);
        while (!some.rules().isEmpty()) {
            some.rules().forEach(all::add);
            some = source.rules(some.next(), BATCH);
        }
        return all;
    }

    private void add(QuotaRule rule) {
        QuotaLimit limit = QuotaLimit.of(rule);
        QuotaRule.Name id = rule.names().get(1);
        UsageTotal total = UsageTotal.of(rule.names().getFirst().value(), id.value(), 0);
        if (limit != null) {
            limits.computeIfAbsent(limit.owner(), _ -> new ArrayList<>()).add(limit);
        } else if (total != null && UsageTotal.comparedBy(rule, total.owner()) != null) {
            (id.flags() == 0 ? usageRulesOfAll : usageRulesOfOne.computeIfAbsent(total.owner(), _ -> new ArrayList<>()))
                    .add(rule);
        }
    }

    /** Whether no rule depends on the sums. */
    public boolean isEmpty() {
        return owners().isEmpty() && usageRulesOfAll.isEmpty();
    }

    /** Those that a rule names. */
    public Set<QuotaOwner> owners() {
        Set<QuotaOwner> owners = new TreeSet<>(limits.keySet());
        owners.addAll(usageRulesOfOne.keySet());
        return owners;
    }

    /** With the raised ones. */
    public List<QuotaLimit> limits(QuotaOwner owner, int op) {
        return limits.getOrDefault(owner, List.of()).stream()
                .filter(limit -> limit.op() == op)
                .toList();
    }

    /** The limit that was set. While it is being changed there are two, of which the greater counts. */
    public @Nullable QuotaLimit setLimit(QuotaOwner owner, int op) {
        return limits(owner, op).stream()
                .filter(limit -> !limit.raised())
                .max(Comparator.comparing(QuotaLimit::rule))
                .orElse(null);
    }

    /** Rules that compare a {@link UsageTotal} of an owner, the greatest first. */
    public List<QuotaRule> usageRules(QuotaOwner owner) {
        List<QuotaRule> rules = new ArrayList<>(usageRulesOfOne.getOrDefault(owner, List.of()));
        usageRulesOfAll.stream()
                .filter(rule -> UsageTotal.comparedBy(rule, owner) != null)
                .forEach(rules::add);
        rules.sort(Comparator.reverseOrder());
        return rules;
    }

    /** The limit of the greatest rule on bytes for data, or on inodes for inodes; or {@link #NO_LIMIT}. */
    public long usageLimit(QuotaOwner owner, int op) {
        UsageTotal total = new UsageTotal(owner, op == QuotaRule.OP_INODE);
        return usageRules(owner).stream()
                .filter(rule -> rule.op() == op && total.equals(UsageTotal.comparedBy(rule, owner)))
                .mapToLong(QuotaRule::limit)
                .findFirst()
                .orElse(NO_LIMIT);
    }

    /** The lower one of {@link #setLimit} and {@link #usageLimit}. */
    long limit(QuotaOwner owner, int op) {
        QuotaLimit set = setLimit(owner, op);
        long other = usageLimit(owner, op);
        return set != null && Long.compareUnsigned(set.limit(), other) < 0 ? set.limit() : other;
    }
}
