package org.scoutfs.archive.rules;

import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What happens to the files of a rule.
 *
 * @param stores ids of those that get a copy; null for all
 * @param releases whether its files may be released at all
 * @param settleSeconds {@link #UNSET} for the agent's option
 * @param releaseAfterSeconds {@link #UNSET} for the agent's option, or {@link #NEVER}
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

    /** For files that no rule names. */
    public static final Rule DEFAULT = new Rule("default", null, true, UNSET, UNSET, Stub.NONE);

    /** For a file whose rule cannot be found out: nothing is lost by it. */
    public static final Rule UNKNOWN = new Rule("unknown", null, false, UNSET, UNSET, Stub.NONE);

    /** For a file with {@link GatewayFlags#NO_ARCHIVE}. */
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

    /** @param option that of the agent; negative if it has none @return seconds, or {@link #NEVER} */
    public long releaseAfter(long option) {
        return releaseAfterSeconds != UNSET ? releaseAfterSeconds : option < 0 ? NEVER : option;
    }

    /** For a file with several names. */
    int copies() {
        return stores == null ? Integer.MAX_VALUE : stores.size();
    }

    /** Returns this rule with the stores of another, too. If the other changes anything, the result has both names. */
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
