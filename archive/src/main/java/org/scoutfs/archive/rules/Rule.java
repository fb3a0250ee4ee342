package org.scoutfs.archive.rules;

import java.util.Collection;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the files of a rule are archived and released.
 *
 * @param stores the ids of the stores that get a copy; null for all stores
 * @param namesOneStore whether the administrator has written exactly one store, and so has chosen a single copy. A rule
 *     that has only one of its stores left does not
 * @param minCopies the lasting copies that a file needs; 0 for as many as the volume's setting says
 * @param releases whether the files may be released at all
 * @param settleSeconds the settle time, or {@link #UNSET} for the volume's setting
 * @param releaseAfterSeconds the release age, {@link #UNSET} for the volume's setting, or {@link #NEVER}
 */
public record Rule(
        String name,
        @Nullable Set<Long> stores,
        boolean namesOneStore,
        int minCopies,
        boolean releases,
        long settleSeconds,
        long releaseAfterSeconds,
        Stub stub) {
    public static final long UNSET = -1;
    public static final long NEVER = Long.MAX_VALUE;

    /** Stands for the stores of a rule that has none left. Its files lack this copy, so they are not released. */
    static final long NO_STORE = Long.MIN_VALUE;

    /** The rule for files that no other rule matches. */
    public static final Rule DEFAULT = new Rule("default", null, false, 0, true, UNSET, UNSET, Stub.NONE);

    /** The rule for a file whose own is not known, if no rule leaves out a store. The file is never released. */
    public static final Rule UNKNOWN = new Rule("unknown", null, false, 0, false, UNSET, UNSET, Stub.NONE);

    /** The rule for a file whose own is not known, and may leave out any store. The file waits. */
    static final Rule UNPLACED = new Rule("unknown", Set.of(NO_STORE), false, 0, false, UNSET, UNSET, Stub.NONE);

    /** The rule for a file with {@link GatewayFlags#NO_ARCHIVE}. */
    static final Rule GATEWAY = new Rule("no-archive flag", Set.of(), false, 0, false, UNSET, UNSET, Stub.NONE);

    public boolean archives() {
        return stores == null || !stores.isEmpty();
    }

    public boolean includes(long store) {
        return stores == null || stores.contains(store);
    }

    /** Whether the files should be archived, and wait because the rule has no store in use or is not known. */
    public boolean lacksStore() {
        return stores != null && stores.size() == 1 && stores.contains(NO_STORE);
    }

    /** Returns the ids as the stores of a rule. The stores that are left do not wait for those that are gone. */
    static Set<Long> remaining(Collection<Long> ids) {
        Set<Long> left = new HashSet<>(ids);
        if (left.size() > 1) {
            left.remove(NO_STORE);
        }
        return Set.copyOf(left);
    }

    /**
     * Returns the age in seconds at which files are released, or {@link #NEVER}.
     *
     * @param option the volume's release age; negative if it has none
     */
    public long releaseAfter(long option) {
        return releaseAfterSeconds != UNSET ? releaseAfterSeconds : option < 0 ? NEVER : option;
    }

    /** Returns the number of stores that get a copy. It ranks the rules of a file with several names. */
    int copies() {
        return stores == null ? Integer.MAX_VALUE : stores.size();
    }

    /**
     * Returns this rule, extended by the stores of another rule. If that or {@code keepsOnline} changes anything, the
     * result is named after both rules.
     */
    Rule joined(Rule other, boolean keepsOnline) {
        Set<Long> both = stores == null || other.stores == null
                ? null
                : remaining(
                        Stream.concat(stores.stream(), other.stores.stream()).toList());
        boolean one =
                namesOneStore && (!other.archives() || other.namesOneStore && Objects.equals(stores, other.stores));
        boolean released = releases && !keepsOnline;
        int needed = Math.max(minCopies, other.minCopies);
        return Objects.equals(both, stores) && released == releases && one == namesOneStore && needed == minCopies
                ? this
                : new Rule(
                        name + " + " + other.name,
                        both,
                        one,
                        needed,
                        released,
                        settleSeconds,
                        releaseAfterSeconds,
                        stub);
    }
}
