package org.scoutfs.quorum;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.host.HostClock;

/** Tracks the members that keep asking for votes although the cluster has a leader. Safe for all threads. */
public final class DeafMembers {
    /** A candidate asks three times a second. After this time without a request it has settled. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** @param nanos how long it has been asking */
    public record Member(InetAddr address, long nanos) {}

    private record Requests(long firstNanos, long lastNanos) {}

    private final QuorumConfig config;
    private final HostClock clock;
    private final Map<Integer, Requests> bySlot = new TreeMap<>();

    DeafMembers(QuorumConfig config, HostClock clock) {
        this.config = config;
        this.clock = clock;
    }

    synchronized void asked(int slot) {
        long now = clock.nanoTime();
        forgetSettled(now);
        bySlot.merge(slot, new Requests(now, now), (before, _) -> new Requests(before.firstNanos, now));
    }

    synchronized List<Member> list() {
        long now = clock.nanoTime();
        forgetSettled(now);
        return bySlot.entrySet().stream()
                .map(entry -> new Member(config.slot(entry.getKey()), now - entry.getValue().firstNanos))
                .toList();
    }

    private void forgetSettled(long now) {
        bySlot.values().removeIf(requests -> now - requests.lastNanos > SETTLED_NANOS);
    }
}
