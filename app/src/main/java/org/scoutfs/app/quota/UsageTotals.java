package org.scoutfs.app.quota;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.QuotaRules;
import org.scoutfs.bulk.QuotaSum;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuotaOwner;
import org.scoutfs.format.QuotaOwner.Kind;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.UsageTotal;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;

/**
 * Copies sums into the {@link UsageTotal}s that rules compare. It writes attributes of the root directory. A total that
 * another directory has an attribute for is left to that one.
 */
final class UsageTotals {
    private static final QuotaOwner NO_PROJECT = new QuotaOwner(Kind.PROJECT, 0);
    private static final XattrTotal ABSENT = new XattrTotal(0, 0, 0, 0, 0);

    private final VolumeFile root;
    private final VolumeIndexes indexes;

    UsageTotals(VolumeFile root, VolumeIndexes indexes) {
        this.root = root;
        this.indexes = indexes;
    }

    /**
     * @param sums complete
     * @param all also those for which no rule would decide otherwise. Each write locks the root for all hosts
     */
    void update(QuotaRules rules, Map<QuotaOwner, QuotaSum> sums, boolean all) throws FsException {
        Map<UsageTotal, XattrTotal> present = present();
        Set<QuotaOwner> owners = new TreeSet<>(sums.keySet());
        owners.add(NO_PROJECT);
        present.keySet().forEach(total -> owners.add(total.owner()));
        for (QuotaOwner owner : owners) {
            QuotaSum sum = owner.equals(NO_PROJECT) ? withoutProject(sums) : sums.getOrDefault(owner, QuotaSum.ZERO);
            List<QuotaRule> own = rules.usageRules(owner);
            for (UsageTotal total : List.of(new UsageTotal(owner, false), new UsageTotal(owner, true))) {
                long wanted = total.inodes() ? sum.inodes() : sum.bytes();
                XattrTotal old = present.getOrDefault(total, ABSENT);
                boolean due = own.stream()
                        .filter(rule -> total.equals(UsageTotal.comparedBy(rule, owner)))
                        .anyMatch(rule -> all || reaches(old.total(), rule) != reaches(wanted, rule));
                if (due && old.total() != wanted) {
                    write(total, old, wanted);
                }
            }
        }
    }

    private void write(UsageTotal total, XattrTotal old, long wanted) throws FsException {
        String name = total.attributeName();
        boolean onRoot = root.record(name) != null;
        boolean elsewhere = old.count() > (onRoot ? 1 : 0);
        if (onRoot || !elsewhere) {
            String value = elsewhere ? null : Long.toUnsignedString(wanted);
            indexes.change(List.of(new AttributeChange(Volume.ROOT, name, value)), VolumeIndexes.Failed.THROW);
        }
    }

    private Map<UsageTotal, XattrTotal> present() throws FsException {
        QuotaSum.Totals totals = indexes::totals;
        Map<UsageTotal, XattrTotal> present = new HashMap<>();
        for (int first : List.of(UsageTotal.USERS, UsageTotal.PROJECTS)) {
            for (XattrTotal total : totals.startingWith(first)) {
                UsageTotal name = UsageTotal.of(total.a(), total.b(), total.c());
                if (name != null) {
                    present.put(name, total);
                }
            }
        }
        return present;
    }

    private static boolean reaches(long used, QuotaRule rule) {
        return Long.compareUnsigned(used, rule.limit()) >= 0;
    }

    /** What all users have, less what all projects have. The two are not of exactly the same moment. */
    private static QuotaSum withoutProject(Map<QuotaOwner, QuotaSum> sums) {
        long bytes = 0;
        long inodes = 0;
        for (Map.Entry<QuotaOwner, QuotaSum> sum : sums.entrySet()) {
            int sign = switch (sum.getKey().kind()) {
                case USER -> 1;
                case GROUP -> 0;
                case PROJECT -> -1;
            };
            bytes += sign * sum.getValue().bytes();
            inodes += sign * sum.getValue().inodes();
        }
        return new QuotaSum(Math.max(0, bytes), Math.max(0, inodes));
    }
}
