package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.scoutfs.bulk.FileStat;

/**
 * Selects the files that a rule applies to. All parts must match.
 *
 * @param path a pattern for each name from the root to a directory or file; empty for any path
 * @param names patterns of which one must match the file's own name; empty for any name
 * @param owners user ids; empty for any owner
 * @param projects project ids; empty for any project
 */
record Condition(
        List<NamePattern> path,
        List<NamePattern> names,
        long minSize,
        long maxSize,
        Set<Long> owners,
        Set<Long> projects) {
    /** Returns whether a file matches all parts of this condition except the path. */
    boolean matchesExceptPath(FileStat file, String name) {
        return file.size() >= minSize
                && file.size() <= maxSize
                && (owners.isEmpty() || owners.contains(Integer.toUnsignedLong(file.uid())))
                && (projects.isEmpty() || projects.contains(file.project()))
                && (names.isEmpty() || names.stream().anyMatch(pattern -> pattern.matches(name)));
    }

    /**
     * Returns true only if this condition matches every file that the other matches. It may return false although that
     * is the case.
     */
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

    /** Combines the name patterns into one that matches if any of them does. */
    private NamePattern anyName() {
        return names.isEmpty()
                ? NamePattern.ANY
                : new NamePattern(names.stream()
                        .flatMap(name -> name.alternatives().stream())
                        .toList());
    }
}
