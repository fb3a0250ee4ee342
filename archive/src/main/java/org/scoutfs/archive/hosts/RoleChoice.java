package org.scoutfs.archive.hosts;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Decides which roles one agent claims. A free role goes to the agent that can do it best. A role that is taken passes
 * only to an agent that has been better for a while. Not thread-safe.
 */
final class RoleChoice {
    /** How long an agent leaves a free role to a better one, which may hang. */
    private static final long DEFER_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** How long an agent must be better before it takes a role away. Short failures do not move roles. */
    private static final long TAKE_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Since when this agent has wanted each role that it does not claim, or has claimed it. */
    private final Map<Role, Long> wantedNanos = new HashMap<>();

    /** @param held the roles for which the agent has seen that its claim is the only one */
    SortedSet<Role> claims(AgentEntry self, Set<Role> held, Roster others, long nowNanos) {
        SortedSet<Role> claims = new TreeSet<>();
        wantedNanos.keySet().retainAll(self.can().ranks().keySet());
        for (Role role : self.can().ranks().keySet()) {
            if (self.claims().contains(role)) {
                if (keeps(self, held.contains(role), others, role, nowNanos)) {
                    claims.add(role);
                } else {
                    wantedNanos.remove(role);
                }
            } else if (takes(self, others, role, nowNanos)) {
                claims.add(role);
                wantedNanos.put(role, nowNanos);
            }
        }
        return claims;
    }

    /** Among equals the holder stays. Without one the lower number does, so a rival that stays is the holder. */
    private boolean keeps(AgentEntry self, boolean held, Roster others, Role role, long nowNanos) {
        boolean waits = nowNanos - wantedNanos.computeIfAbsent(role, _ -> nowNanos) < DEFER_NANOS;
        return others.claiming(role).stream()
                .allMatch(rival -> rival.rank(role) == self.rank(role)
                        ? held || waits && self.number() < rival.number()
                        : rival.rank(role) < self.rank(role));
    }

    private boolean takes(AgentEntry self, Roster others, Role role, long nowNanos) {
        int rank = self.rank(role);
        List<AgentEntry> holders = others.claiming(role);
        if (rank == 0 || holders.stream().anyMatch(holder -> self.who().once() || holder.rank(role) >= rank)) {
            wantedNanos.remove(role);
            return false;
        }
        long waited = nowNanos - wantedNanos.computeIfAbsent(role, _ -> nowNanos);
        return holders.isEmpty()
                ? waited >= DEFER_NANOS || others.agents().stream().allMatch(other -> other.rank(role) <= rank)
                : waited >= TAKE_OVER_NANOS;
    }
}
