package org.scoutfs.repair;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.scoutfs.check.Damage;

/** What a {@link Repairer} has done, as long as a check agrees that it is done. One thread. */
final class Repairs {
    private record Repair(Damage damage, String sentence) {}

    private final List<Repair> repairs = new ArrayList<>();
    /** Of these, how many a check has looked at. */
    private int checked;

    private final List<String> ineffective = new ArrayList<>();
    private final Set<Damage> leftAlone = new HashSet<>();

    void add(Damage damage, String sentence) {
        repairs.add(new Repair(damage, sentence));
    }

    void addAll(Repairs others) {
        repairs.addAll(others.repairs);
    }

    int count() {
        return repairs.size();
    }

    boolean anyMatch(Predicate<Damage> test) {
        return repairs.stream().map(Repair::damage).anyMatch(test);
    }

    boolean isEmpty() {
        return repairs.isEmpty();
    }

    /**
     * Takes back that something was put right if a check finds it again. It is left alone from then on, so that repairs
     * come to an end.
     */
    void check(List<List<Damage>> found) {
        Set<Damage> again = new HashSet<>();
        found.forEach(again::addAll);
        List<Repair> latest = repairs.subList(checked, repairs.size());
        latest.removeIf(repair -> {
            if (!again.contains(repair.damage)) {
                return false;
            }
            leftAlone.add(repair.damage);
            ineffective.add(repair.sentence + ": that was tried, and the check finds the same as before");
            return true;
        });
        checked = repairs.size();
    }

    /** Those that are worth a try. */
    List<Damage> remaining(List<Damage> damages) {
        return damages.stream().filter(damage -> !leftAlone.contains(damage)).toList();
    }

    /** A sentence for each. */
    List<String> sentences() {
        return repairs.stream().map(Repair::sentence).toList();
    }

    /** A sentence for each thing that could not be put right though nothing stood in the way. */
    List<String> ineffective() {
        return List.copyOf(ineffective);
    }
}
