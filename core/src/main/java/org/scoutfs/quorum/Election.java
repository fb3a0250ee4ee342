package org.scoutfs.quorum;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.wire.QuorumMessage;
import org.scoutfs.host.HostRandom;
import org.scoutfs.quorum.QuorumStatus.Role;
import org.scoutfs.quorum.ServerControl.State;

/**
 * The rules of the election (spec/cluster/quorum.md#the-loop-of-the-agent), without threads and I/O: {@link #pass} is
 * called with what was received, and tells {@link Effects} what to do, in the order that is binding. Used by the
 * agent's thread alone.
 */
final class Election {
    static final long ELECTION_TIMEOUT_NANOS = MILLISECONDS.toNanos(250);
    static final long ELECTION_JITTER_NANOS = MILLISECONDS.toNanos(100);
    static final long HEARTBEAT_INTERVAL_NANOS = MILLISECONDS.toNanos(100);
    /** {@link #voteFor()}: no vote was given in this term. */
    static final int NO_VOTE = -1;

    /** Chances to stand that a member leaves to the others if it would be a poor leader. */
    static final int CHANCES_TO_PASS = 4;

    /** A leader moves so far beyond the term of a plain candidate, which takes three seconds to catch up. */
    static final long TERMS_AHEAD = 10;

    static final int NO_LEADER = -1;
    private static final Logger LOG = System.getLogger("org.scoutfs.quorum");

    /** What the volume's other slots may be doing when a member begins. */
    enum Others {
        /** There are none, or they have followed this mount until now: no leader is waited for. */
        NONE,
        FOLLOW,
        /** Its heartbeat is waited for before this member stands for election. */
        MAY_LEAD
    }

    /** What the election does to the world. */
    interface Effects {
        /** Sends to all other present slots; never fails. */
        void sendToAll(QuorumMessage.Type type, long term);

        /** Sends to one slot; never fails. */
        void send(int slot, QuorumMessage.Type type, long term);

        /**
         * Records an event in the own block. An exception ends the agent.
         *
         * @return whether it is stable; if not, it may be on the device all the same
         */
        boolean record(QuorumBlockEvent event, long term) throws FsException;

        /** Makes the present state visible to readers of the status. */
        void publish(Election state);
    }

    /** What is known of the other members and of the own devices without an election. */
    interface Support {
        /** Whether an election could be won: a majority hears this member and has no leader either. */
        boolean mayStand();

        /** Whether this member could lead, but not use the whole volume. */
        boolean isImpaired();

        /** Whether a majority of the members hear this one and are heard. */
        boolean hasMajority();

        /** Whether a member sends no reports, as those of the kernel module. */
        default boolean isPlain(int slot) {
            return false;
        }

        /** Whether an outage of the storage may still keep the last leader from recording its stop. */
        default boolean mayLeaderLackDevice() {
            return false;
        }
    }

    private final int slot;
    private final int votesNeeded;
    private final LongSupplier clock;
    private final HostRandom random;
    private final LongSupplier heartbeatTimeoutNanos;
    private final ServerControl server;
    private final Effects effects;
    private final Support support;
    private final PlainCandidates plainCandidates;
    private final HeartbeatDelays delays = new HeartbeatDelays();
    private final Counter elected;
    private final Counter serverStopping;
    private final Counter serverShutdown;
    private final Counter termFollower;

    private Role role = Role.FOLLOWER;
    private long term;
    /** The vote of this term is given, or must be taken as given. */
    private boolean voted;

    private int voteFor = NO_VOTE;
    private int voteBits;
    private long deadline;
    private long serverStartTerm;
    private boolean fenceWritten;
    private boolean leaving;
    private boolean sentHeartbeat;
    private boolean termWritten = true;
    /** Whose heartbeats have come within the heartbeat timeout. */
    private int leader = NO_LEADER;
    /** The highest term in which a leader was heard. */
    private long leaderTerm;
    /** When the last heartbeat of {@link #leader} came. */
    private long heartbeatNanos;
    /** The predecessor of this daemon led, so the others wait for this slot. */
    private boolean expected;
    /** The own server has stopped by itself, and no other leader was heard since. */
    private boolean failedAsLeader;

    private int chancesPassed;
    private boolean abdicated;
    private long abdicationEnd;

    /**
     * A follower in a term it was in before, as far as the blocks know: its vote counts as given, since it may have
     * been (R14).
     *
     * @param clock nanoseconds
     * @param heartbeatTimeoutNanos asked each time it is armed
     */
    Election(
            int slot,
            int votesNeeded,
            long startingTerm,
            Others others,
            LongSupplier clock,
            HostRandom random,
            LongSupplier heartbeatTimeoutNanos,
            ServerControl server,
            Effects effects,
            Support support,
            Counters counters) {
        this.slot = slot;
        this.votesNeeded = votesNeeded;
        this.clock = clock;
        this.random = random;
        this.heartbeatTimeoutNanos = heartbeatTimeoutNanos;
        this.server = server;
        this.effects = effects;
        this.support = support;
        this.elected = counters.get("quorum_elected");
        this.serverStopping = counters.get("quorum_candidate_server_stopping");
        this.serverShutdown = counters.get("quorum_server_shutdown");
        this.termFollower = counters.get("quorum_term_follower");
        this.term = startingTerm;
        this.voted = true;
        this.expected = others == Others.NONE;
        switch (others) {
            case NONE -> deadline = clock.getAsLong() - 1;
            case FOLLOW -> armElectionTimeout();
            case MAY_LEAD -> armHeartbeatTimeout();
        }
        this.plainCandidates = new PlainCandidates(clock, deadline);
    }

    Role role() {
        return role;
    }

    long term() {
        return term;
    }

    int voteFor() {
        return voteFor;
    }

    int voteBits() {
        return voteBits;
    }

    /** When the next pass is due if nothing is received. */
    long deadline() {
        return deadline;
    }

    /** Term the own server was started with, 0 if its stop is recorded. */
    long serverStartTerm() {
        return serverStartTerm;
    }

    /** Whether this member neither leads nor follows a leader, and takes part in elections. */
    boolean isLeaderless() {
        return role != Role.LEADER && leader == NO_LEADER && !abdicated;
    }

    /** The slot that this member follows, or {@link #NO_LEADER}. */
    int leader() {
        return leader;
    }

    /** When the last heartbeat of {@link #leader()} came. */
    long heartbeatNanos() {
        return heartbeatNanos;
    }

    /**
     * The host of a member is down, or the member has reported that it does not lead: if it did, its resignation was
     * lost. But a report right after a heartbeat may be from before the election, and have been overtaken.
     */
    void doesNotLead(int other) {
        if (leader == other && clock.getAsLong() - heartbeatNanos > HEARTBEAT_INTERVAL_NANOS) {
            leader = NO_LEADER;
            armElectionTimeout();
        }
    }

    /**
     * Resigns without a STOP in the own block, and keeps out of elections for as long as the next leader may need to
     * have this mount fenced.
     */
    void abdicate() {
        server.stop();
        resign();
        abdicated = true;
        abdicationEnd = clock.getAsLong() + MILLISECONDS.toNanos(EarlierLeaders.FENCE_WAIT_MS);
    }

    HeartbeatDelays delays() {
        return delays;
    }

    /**
     * From now on: no candidacy, and the own server is stopped. Heartbeats go on until it is down, so that nobody is
     * elected against it.
     */
    void leave() {
        leaving = true;
        if (role == Role.CANDIDATE) {
            follow();
        }
    }

    /** Whether nothing keeps a leaving member: its server is down, and recorded so. */
    boolean hasLeft() {
        return leaving && serverStartTerm == 0 && server.state() == State.DOWN;
    }

    /**
     * One pass.
     *
     * @param received what was accepted since the last pass, null if nothing
     * @throws FsException if events can never be recorded again: the agent must end
     */
    void pass(@Nullable QuorumMessage received) throws FsException {
        effects.publish(this);
        sentHeartbeat = false;
        if (abdicated && clock.getAsLong() - abdicationEnd < 0) {
            armElectionTimeout();
            return;
        }
        abdicated = false;
        if (role == Role.LEADER && received != null && isPlainRequest(received)) {
            overtake(received);
        }
        QuorumMessage message = received != null && counts(received) ? received : null;
        if (message != null && Long.compareUnsigned(message.term(), term) > 0) {
            adopt(message);
        }
        if (!termWritten) {
            termWritten = effects.record(QuorumBlockEvent.TERM, term);
        }
        applyTimer(message);
        if (role != Role.LEADER && message == null && clock.getAsLong() - deadline > 0) {
            standForElection();
        }
        if (role == Role.CANDIDATE && message != null && message.type() == QuorumMessage.Type.VOTE) {
            count(message);
        }
        if (role == Role.CANDIDATE && Integer.bitCount(voteBits) >= votesNeeded) {
            lead();
        }
        watchServer();
        if (role == Role.LEADER && clock.getAsLong() - deadline > 0) {
            heartbeat();
        }
        if (role == Role.FOLLOWER
                && message != null
                && message.type() == QuorumMessage.Type.REQUEST_VOTE
                && !voted
                && termWritten) {
            vote(message.from());
        }
        measureDelay(message);
    }

    private boolean counts(QuorumMessage message) {
        if (Long.compareUnsigned(message.term(), term) < 0) {
            // A term in which nobody was elected is no reason to do without the leader of an earlier one.
            return message.type() == QuorumMessage.Type.HEARTBEAT
                    && role != Role.LEADER
                    && Long.compareUnsigned(message.term(), leaderTerm) >= 0;
        }
        if (isPlainRequest(message) && message.from() != leader) {
            return leader == NO_LEADER
                    && serverStartTerm == 0
                    && !support.mayLeaderLackDevice()
                    && plainCandidates.mayVote(!support.mayStand());
        }
        return message.type() != QuorumMessage.Type.REQUEST_VOTE || !keepsLeader(message.from());
    }

    private boolean isPlainRequest(QuorumMessage message) {
        return message.type() == QuorumMessage.Type.REQUEST_VOTE && votesNeeded > 1 && support.isPlain(message.from());
    }

    /**
     * A plain candidate ignores heartbeats of lower terms, so the leader goes on in a higher one. Its server keeps
     * running in the term of its ELECT. The answers of a majority show that no other server has replaced it.
     */
    private void overtake(QuorumMessage request) {
        long ahead = request.term() + TERMS_AHEAD;
        if (Long.compareUnsigned(request.term(), term) > 0
                && Long.compareUnsigned(ahead, term) > 0
                && server.hasMajority()) {
            term = ahead;
            heartbeat();
        }
    }

    /** A candidate that does not hear a healthy leader must not depose it. A leader that stands has stopped. */
    private boolean keepsLeader(int candidate) {
        return role == Role.LEADER
                ? support.hasMajority() && votesNeeded > 1
                : leader != NO_LEADER && leader != candidate;
    }

    /** A higher term: whoever knows it is ahead. It is on the device before it is answered. */
    private void adopt(QuorumMessage message) {
        if (role == Role.LEADER) {
            LOG.log(
                    Level.INFO,
                    "quorum slot {0} leads no more: slot {1} is in term {2}, we were in {3}",
                    slot,
                    message.from(),
                    Long.toUnsignedString(message.term()),
                    Long.toUnsignedString(term));
        }
        termFollower.increment();
        term = message.term();
        follow();
        voted = false;
        termWritten = false;
        leader = NO_LEADER;
        armElectionTimeout();
    }

    /**
     * The received message counts before the clock is looked at (R1). A leader is not put off by another of its term
     * (R13).
     */
    private void applyTimer(@Nullable QuorumMessage message) {
        if (message == null || role == Role.LEADER) {
            return;
        }
        if (message.type() == QuorumMessage.Type.HEARTBEAT) {
            follow(message);
        } else if (message.type() == QuorumMessage.Type.RESIGNATION && role == Role.FOLLOWER) {
            plainCandidates.leaderResigned();
            leader = NO_LEADER;
            armElectionTimeout();
        }
    }

    private void follow(QuorumMessage heartbeat) {
        if (role == Role.CANDIDATE) {
            follow();
        }
        plainCandidates.leaderHeard();
        leader = heartbeat.from();
        leaderTerm = heartbeat.term();
        heartbeatNanos = clock.getAsLong();
        expected = false;
        failedAsLeader = false;
        chancesPassed = 0;
        armHeartbeatTimeout();
    }

    private void standForElection() throws FsException {
        leader = NO_LEADER;
        if (leaving) {
            armElectionTimeout();
            return;
        }
        if (server.state() != State.DOWN) {
            // the own server of an earlier term is still going down: two in one mount must not be (R12)
            serverStopping.increment();
            armElectionTimeout();
            return;
        }
        if (serverStartTerm != 0) {
            // it went down since the last pass: recorded before another term begins
            recordStop();
        }
        if (serverStartTerm != 0 || !(expected || support.mayStand()) || leavesChanceToOthers()) {
            if (role == Role.CANDIDATE) {
                follow();
            }
            armElectionTimeout();
            return;
        }
        expected = false;
        role = Role.CANDIDATE;
        term++;
        voted = true;
        voteFor = NO_VOTE;
        voteBits = 1 << slot;
        effects.sendToAll(QuorumMessage.Type.REQUEST_VOTE, term);
        armElectionTimeout();
        termWritten = effects.record(QuorumBlockEvent.TERM, term);
        if (!termWritten) {
            follow();
        }
    }

    private boolean leavesChanceToOthers() {
        return votesNeeded > 1 && (failedAsLeader || support.isImpaired()) && chancesPassed++ < CHANCES_TO_PASS;
    }

    private void count(QuorumMessage vote) {
        int bit = 1 << vote.from();
        if ((voteBits & bit) != 0) {
            LOG.log(
                    Level.WARNING,
                    "already received vote from {0} in term {1}, are there multiple mounts with quorum_slot_nr={0}?",
                    vote.from(),
                    Long.toUnsignedString(term));
        }
        voteBits |= bit;
    }

    private void lead() throws FsException {
        elected.increment();
        plainCandidates.leaderHeard();
        role = Role.LEADER;
        delays.clear();
        leaderTerm = term;
        heartbeat();
        boolean written = effects.record(QuorumBlockEvent.ELECT, term);
        // Also after an error: the ELECT may be on the device, and then needs its STOP.
        serverStartTerm = term;
        fenceWritten = false;
        // nobody may be served before it can be seen who leads (R20)
        effects.publish(this);
        if (written) {
            server.start(term);
        }
    }

    /** Follows what the own server does, and stops it when it must not run any more. */
    private void watchServer() throws FsException {
        if (role == Role.LEADER && !fenceWritten && server.state() == State.UP) {
            fenceWritten = effects.record(QuorumBlockEvent.FENCE, serverStartTerm);
        }
        State state = server.state();
        boolean mayRun = role == Role.LEADER && !leaving;
        if (!mayRun && (state == State.STARTING || state == State.UP)) {
            serverShutdown.increment();
            server.stop();
        }
        if (serverStartTerm != 0 && server.state() == State.DOWN) {
            recordStop();
        }
    }

    /**
     * The own server is down, for whatever reason. STOP is on the device before others hear of it, or they would fence
     * this mount (R9): so a leader that cannot write it goes on with heartbeats.
     */
    private void recordStop() throws FsException {
        if (!effects.record(QuorumBlockEvent.STOP, serverStartTerm)) {
            return;
        }
        serverStartTerm = 0;
        if (role == Role.LEADER) {
            resign();
        }
    }

    private void resign() {
        follow();
        failedAsLeader = true;
        chancesPassed = 0;
        armElectionTimeout();
        effects.sendToAll(QuorumMessage.Type.RESIGNATION, term);
        delays.clear();
    }

    /**
     * Ends without more passes, after an error or in a forced unmount; the own server is down. Tries to record that.
     *
     * @throws FsException if it could not be recorded: the next leader will have this mount fenced
     */
    void recordStopAtEnd() throws FsException {
        role = Role.FOLLOWER;
        effects.publish(this);
        if (serverStartTerm != 0) {
            effects.record(QuorumBlockEvent.STOP, serverStartTerm);
            serverStartTerm = 0;
            effects.publish(this);
        }
    }

    private void heartbeat() {
        effects.sendToAll(QuorumMessage.Type.HEARTBEAT, term);
        sentHeartbeat = true;
        deadline = clock.getAsLong() + HEARTBEAT_INTERVAL_NANOS;
    }

    private void vote(int candidate) {
        voted = true;
        voteFor = candidate;
        effects.send(candidate, QuorumMessage.Type.VOTE, term);
    }

    /**
     * Becomes a follower. In the term it is in, its vote is given: candidates and leaders have voted for themselves.
     */
    private void follow() {
        role = Role.FOLLOWER;
        voteFor = NO_VOTE;
        voteBits = 0;
    }

    private void measureDelay(@Nullable QuorumMessage message) {
        HeartbeatDelays.Kind kind = null;
        if (sentHeartbeat) {
            kind = HeartbeatDelays.Kind.SEND;
        } else if (role == Role.FOLLOWER && message != null && message.type() == QuorumMessage.Type.HEARTBEAT) {
            kind = HeartbeatDelays.Kind.RECV;
        }
        delays.pass(kind, clock.getAsLong());
    }

    /**
     * All followers heard the same last heartbeat. Without jitter they would stand at one moment: votes split, and on a
     * volume of two slots both win and have each other fenced.
     */
    private void armHeartbeatTimeout() {
        deadline = clock.getAsLong() + heartbeatTimeoutNanos.getAsLong() + random.nextLong(ELECTION_JITTER_NANOS);
    }

    private void armElectionTimeout() {
        deadline = clock.getAsLong() + ELECTION_TIMEOUT_NANOS + random.nextLong(ELECTION_JITTER_NANOS);
    }
}
