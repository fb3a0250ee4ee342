package org.scoutfs.check;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.scoutfs.format.Key;
import org.scoutfs.format.SrchEntry;
import org.scoutfs.format.TotlValue;

/** Some totals, index items and search entries, and what attributes say of them. Safe for all threads. */
final class TagMentions {
    private static final int SHOWN = 20;

    private final Map<Key, TotlValue> totals = new TreeMap<>();
    private final Map<Key, TotlValue> totalsWanted = new TreeMap<>();
    /** Index items less what attributes want. */
    private final Map<Key, Integer> indx = new TreeMap<>();

    private final Set<SrchEntry> srch = new HashSet<>();
    private final Set<SrchEntry> srchWanted = new HashSet<>();

    synchronized void total(Key key, TotlValue value) {
        totals.put(key, value);
    }

    synchronized void totalWanted(Key key, long value) {
        totalsWanted.merge(key, new TotlValue(value, 1), TotlValue::plus);
    }

    synchronized void indx(Key key, int change) {
        indx.merge(key, change, (a, b) -> a + b == 0 ? null : a + b);
    }

    synchronized void srch(SrchEntry entry) {
        if (!srch.remove(entry)) {
            srch.add(entry);
        }
    }

    synchronized void srchWanted(SrchEntry entry) {
        srchWanted.add(entry);
    }

    /** @param indxItems how many there are on the whole volume, and how many attributes want one */
    synchronized void report(CheckReport report, long indxItems, long indxWanted) {
        totalsWanted.values().removeIf(TotlValue::isZero);
        Map<Key, TotlValue> found = new TreeMap<>(totals);
        Map<Key, TotlValue> wanted = new TreeMap<>(totalsWanted);
        found.entrySet().removeAll(totalsWanted.entrySet());
        wanted.entrySet().removeAll(totals.entrySet());
        if (!found.isEmpty() || !wanted.isEmpty()) {
            report.problem(
                    "totals are %s, the attributes sum up to %s", some(found.entrySet()), some(wanted.entrySet()));
            Set<Key> keys = new TreeSet<>(found.keySet());
            keys.addAll(wanted.keySet());
            keys.forEach(key -> report.repairable(new Damage.Total(key, lacks(key))));
        }
        if (!indx.isEmpty()) {
            report.problem("%d indx items, the attributes want %d", indxItems, indxWanted);
            indx.forEach((key, surplus) -> report.repairable(new Damage.IndexItem(key, surplus < 0)));
        }
        Set<SrchEntry> missing = new TreeSet<>(srchWanted);
        missing.removeAll(srch);
        Set<SrchEntry> stray = new TreeSet<>(srch);
        stray.removeAll(srchWanted);
        if (!missing.isEmpty() || !stray.isEmpty()) {
            report.problem("srch files lack %s and have too much of %s", some(missing), some(stray));
        }
    }

    private TotlValue lacks(Key key) {
        TotlValue is = totals.getOrDefault(key, TotlValue.ZERO);
        return totalsWanted.getOrDefault(key, TotlValue.ZERO).plus(new TotlValue(-is.total(), -is.count()));
    }

    /** The first ones, so that a volume that lacks a whole search file fits on a screen. */
    private static String some(Set<?> all) {
        String first = all.stream().limit(SHOWN).map(Object::toString).collect(Collectors.joining(", "));
        return all.size() <= SHOWN ? "[" + first + "]" : "[" + first + ", ... " + all.size() + " in all]";
    }
}
