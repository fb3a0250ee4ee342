package org.scoutfs.archive.agent;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.scoutfs.format.IndexMark;

/**
 * The space of the files that wait for a store, and have no copy in any.
 *
 * <p>A file waits for each store that its rule does not leave out. So files with the same exclusions show in the same
 * backlogs, and are counted together: the backlogs of several stores then add up without counting a file twice.
 *
 * @param byExclusions the bytes, by the marks that exclude their files from stores
 */
public record DiskOnly(Map<Set<IndexMark>, Long> byExclusions) {
    public static final DiskOnly NONE = new DiskOnly(Map.of());

    /** Returns the space of files that are excluded from no store. */
    public static DiskOnly of(long bytes) {
        return bytes == 0 ? NONE : new DiskOnly(Map.of(Set.of(), bytes));
    }

    public long bytes() {
        return byExclusions.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Adds further files of the same backlog. */
    DiskOnly plus(DiskOnly other) {
        return merged(other, Long::sum);
    }

    /** Adds the files of another store's backlog. */
    public DiskOnly union(DiskOnly other) {
        return merged(other, Math::max);
    }

    private DiskOnly merged(DiskOnly other, BinaryOperator<Long> both) {
        Map<Set<IndexMark>, Long> all = new HashMap<>(byExclusions);
        other.byExclusions.forEach((marks, bytes) -> all.merge(marks, bytes, both));
        return new DiskOnly(all);
    }
}
