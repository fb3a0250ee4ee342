package org.scoutfs.archive.rules;

import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How the files of a rule are archived and released.
 *
 * @param stores the ids of the stores that get a copy; null for all stores
 * @param releases whether the files may be released at all
 * @param settleSeconds the settle time, or {@link #UNSET} for the agent's option
 * @param releaseAfterSeconds the release age, {@link #UNSET} for the agent's option, or {@link #NEVER}
 */
public record Rule(
        String name,
        @Nullable Set<Long> stores,
        boolean releases,
        long settleSeconds,
        long releaseAfterSeconds,
        Stub stub) {
    public static final long UNSET = -1;
    public static final long NEVER = Long.MAX_VALUE;

    /** The rule for files that no other rule matches. */
    public static final Rule DEFAULT = new Rule("default", null, true, UNSET, UNSET, Stub.NONE);

    /** The safe choice for a file whose rule cannot be determined: archive it to all stores, and never release it. */
    public static final Rule UNKNOWN = new Rule("unknown", null, false, UNSET, UNSET, Stub.NONE);

    /** The rule for a file with {@link GatewayFlags#NO_ARCHIVE}. */
    public static final Rule GATEWAY = new Rule("no-archive flag", Set.of(), false, UNSET, UNSET, Stub.NONE);

    public boolean archives() {
        return stores == null || !stores.isEmpty();
    }

    public boolean includes(long store) {
        return stores == null || stores.contains(store);
    }

    Rule without(Set<Long> ended) {
        return stores == null || Collections.disjoint(stores, ended)
                ? this
                : new Rule(name, null, releases, settleSeconds, releaseAfterSeconds, stub);
    }

    /**
     * Returns the age in seconds at which files are released, or {@link #NEVER}.
     *
     * @param option the agent's release age; negative if it has none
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
                : Stream.concat(stores.stream(), other.stores.stream()).collect(Collectors.toUnmodifiableSet());
        boolean released = releases && !keepsOnline;
        return Objects.equals(both, stores) && released == releases
                ? this
                : new Rule(name + " + " + other.name, both, released, settleSeconds, releaseAfterSeconds, stub);
    }
}
