package org.scoutfs.quorum;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Decides when a plain member gets this member's vote (spec/cluster/quorum.md#plain-members). Such a member stands
 * whenever it has missed the heartbeats itself, and once elected it fences the last leader at once. So its request is
 * no evidence that the leader is gone. Used by the agent's thread.
 */
final class PlainCandidates {
    /** Long enough for a living leader to be heard, and for members that send reports to elect one of their own. */
    static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier clock;
    private boolean asked;
    private boolean resigned;
    private long votesFromNanos;

    /** @param votesFromNanos until then a leader that this member has not heard yet may be alive */
    PlainCandidates(LongSupplier clock, long votesFromNanos) {
        this.clock = clock;
        this.votesFromNanos = votesFromNanos;
    }

    void leaderHeard() {
        asked = false;
        resigned = false;
        votesFromNanos = clock.getAsLong();
    }

    void leaderResigned() {
        resigned = true;
    }

    /**
     * Notes a request that came while this member had no leader, and returns whether it may be answered.
     *
     * @param needed whether the members that send reports cannot elect one of their own
     */
    boolean mayVote(boolean needed) {
        long now = clock.getAsLong();
        if (!asked && now + DELAY_NANOS - votesFromNanos > 0) {
            votesFromNanos = now + DELAY_NANOS;
        }
        asked = true;
        return (resigned && needed) || now - votesFromNanos >= 0;
    }
}
