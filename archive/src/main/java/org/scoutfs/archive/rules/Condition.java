package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.scoutfs.bulk.FileStat;

/**
 * Which files a rule is for: all parts have to fit.
 *
 * @param path the steps from the root to a directory or file; none for all
 * @param names one of which has to fit the file's own name; none for all
 * @param owners none for all
 * @param projects none for all
 */
record Condition(
        List<NamePattern> path,
        List<NamePattern> names,
        long minSize,
        long maxSize,
        Set<Long> owners,
        Set<Long> projects) {
    /** All but the path. */
    boolean fits(FileStat file, String name) {
        return file.size() >= minSize
                && file.size() <= maxSize
                && (owners.isEmpty() || owners.contains(Integer.toUnsignedLong(file.uid())))
                && (projects.isEmpty() || projects.contains(file.project()))
                && (names.isEmpty() || names.stream().anyMatch(pattern -> pattern.matches(name)));
    }

    /** Returns true only if this fits each file that the other fits. It may miss such a case. */
    boolean covers(Condition other) {
        return minSize <= other.minSize
                && maxSize >= other.maxSize
                && covers(owners, other.owners)
                && covers(projects, other.projects)
                && path.size() <= other.path.size()
                && IntStream.range(0, path.size()).allMatch(i -> path.get(i).covers(other.path.get(i)))
                && anyName().covers(other.anyName());
    }

    private static boolean covers(Set<Long> ids, Set<Long> others) {
        return ids.isEmpty() || !others.isEmpty() && ids.containsAll(others);
    }

    /** Returns one pattern that fits what any of the names fits. */
    private NamePattern anyName() {
        return names.isEmpty()
                ? NamePattern.ANY
                : new NamePattern(names.stream()
                        .flatMap(name -> name.alternatives().stream())
                        .toList());
    }
}
