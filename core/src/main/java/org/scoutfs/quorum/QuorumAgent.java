package org.scoutfs.quorum;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlock.Event;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.wire.MemberReport;
import org.scoutfs.format.wire.QuorumMessage;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;

/**
 * A member mount's part in elections: keeps the {@link Election} going on a thread of its own, from {@link #start}
 * until {@link #close} (spec/cluster/quorum.md#start-of-the-agent to spec/cluster/quorum.md#end-of-the-agent).
 *
 * <p>It ends in one of three ways, always with the own server down:
 *
 * <ul>
 *   <li>{@link #close}: the server is stopped, with heartbeats going on until it is down; STOP, RESIGNATION, END are
 *       sent and recorded.
 *   <li>{@link #forceUnmount}: nothing is sent any more; STOP is tried.
 *   <li>an error of the socket, damage or a foreign BEGIN in the own block: the server is stopped, STOP is tried, the
 *       mount stays a plain client ({@link #failure}). Errors of the device are no end: the write is tried again.
 * </ul>
 */
public final class QuorumAgent implements AutoCloseable {
    /** Of the mount option quorum_heartbeat_timeout_ms. */
    public static final long DEFAULT_HEARTBEAT_TIMEOUT_MS = 10_000;

    /** How long the agent does not look at its server and whether it is to end, at most. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Datagrams in a row that nobody can use before a pass is made: a flood of them must not hold up heartbeats. */
    private static final int UNACCEPTABLE_LIMIT = 64;

    /** Failed writes of BEGIN after which a mount that is being made is told that it waits in vain. */
    private static final int BEGIN_ATTEMPTS = 5;

    /** A write of the own block that takes longer was an outage of the device. */
    private static final long SLOW_WRITE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Logger LOG = System.getLogger("org.scoutfs.quorum");

    private final Host host;
    private final QuorumBlockFile blocks;
    private final QuorumConfig config;
    private final int slot;
    private final LongSupplier heartbeatTimeoutMs;
    private final ServerControl server;
    private final Counters counters;
    private final QuorumSocket socket;
    private final OwnQuorumBlock ownBlock;
    private final DeviceHealth devices;
    private final Outages outages;
    private final MemberReports members;
    private final LeaderFitness fitness;
    private final DeafMembers deafMembers;
    private final HostCheck[] slotHosts = new HostCheck[QuorumConfig.SLOTS];

    private volatile boolean mustMarkJoined;
    private volatile boolean leaderless;
    private volatile boolean leaving;
    private volatile boolean forced;
    private volatile @Nullable FsException failure;
    private volatile QuorumStatus status;
    private @Nullable Thread thread;

    private QuorumAgent(
            Host host,
            QuorumBlockFile blocks,
            QuorumConfig config,
            int slot,
            long rid,
            LongSupplier heartbeatTimeoutMs,
            ServerControl server,
            Counters counters,
            QuorumSocket socket,
            DeviceHealth devices,
            Outages outages) {
        this.host = host;
        this.blocks = blocks;
        this.config = config;
        this.slot = slot;
        this.heartbeatTimeoutMs = heartbeatTimeoutMs;
        this.server = server;
        this.counters = counters;
        this.socket = socket;
        this.ownBlock = new OwnQuorumBlock(blocks, slot, rid, host.clock(), counters);
        this.devices = devices;
        this.outages = outages;
        this.members = new MemberReports(socket, config, slot, host.clock(), devices, outages);
        this.deafMembers = new DeafMembers(config, host.clock());
        this.fitness = new LeaderFitness(host.clock(), devices, members, server);
        Arrays.setAll(slotHosts, _ -> new HostCheck(host));
        this.status = idle();
    }

    /**
     * Starts to take part. The caller closes it.
     *
     * @param config as read at mount, checked with {@link QuorumSlots#check}
     * @param slot of this mount
     * @param rid of this mount
     * @param heartbeatTimeoutMs option quorum_heartbeat_timeout_ms, asked each time it is armed
     * @param listensTo whether messages of a host count
     * @param successor a predecessor has had this rid, and its process has ended
     * @param outages shared with the {@link EarlierLeaders} of the server
     * @throws FsException if the slot's address cannot be bound; ESTALE if the cluster has gone on without the
     *     predecessor
     */
    public static QuorumAgent start(
            Host host,
            QuorumBlockFile blocks,
            QuorumConfig config,
            long fsid,
            int slot,
            long rid,
            LongSupplier heartbeatTimeoutMs,
            ServerControl server,
            Counters counters,
            Predicate<Endpoint> listensTo,
            boolean successor,
            DeviceHealth devices,
            Outages outages)
            throws FsException {
        boolean led = successor
                && Predecessor.stop(
                        blocks, config, slot, rid, new OwnQuorumBlock(blocks, slot, rid, host.clock(), counters));
        QuorumSocket socket = QuorumSocket.bind(host.network(), config, slot, fsid, host.clock(), counters, listensTo);
        QuorumAgent agent = new QuorumAgent(
                host, blocks, config, slot, rid, heartbeatTimeoutMs, server, counters, socket, devices, outages);
        agent.thread = host.threads().platform("scoutfs-quorum-" + slot, () -> agent.run(led));
        return agent;
    }

    /**
     * The mount has a mounted-client item. The own block says so soon: if the item is then gone, the mount was fenced
     * ({@link SlotUse}). Does not wait.
     */
    public void joined() {
        mustMarkJoined = config.countPresent() > 1;
    }

    /** What the agent was about to do at its last pass. */
    public QuorumStatus status() {
        return status;
    }

    /** Whether this member neither leads nor hears a leader, on a volume with several slots. */
    public boolean isLeaderless() {
        return leaderless && failure == null;
    }

    /** Returns the members that ask for votes although this one has a leader. */
    public List<DeafMembers.Member> deafMembers() {
        return deafMembers.list();
    }

    /** Why this mount takes no part in quorum any more; null while it does. */
    public @Nullable FsException failure() {
        return failure;
    }

    /**
     * The unmount is forced: nothing is sent or written any more, and the agent ends as soon as its server is down.
     * Does not wait.
     */
    public void forceUnmount() {
        forced = true;
    }

    /**
     * Leaves the quorum and waits for the end of the agent, which waits for the own server to be down. After the
     * client's farewell.
     */
    @Override
    public void close() {
        leaving = true;
        Thread running = thread;
        if (running != null) {
            Uninterruptibly.await(running::join);
        }
    }

    /** @param led the predecessor led: this member stands for election at once */
    private void run(boolean led) {
        Election election = null;
        try (socket) {
            election = begin(led);
            while (!forced && !election.hasLeft()) {
                if (leaving) {
                    election.leave();
                }
                QuorumMessage received = receive(election);
                if (!forced) {
                    election.pass(received);
                }
                if (received != null
                        && received.type() == QuorumMessage.Type.REQUEST_VOTE
                        && !election.isLeaderless()) {
                    deafMembers.asked(received.from());
                }
                if (mustMarkJoined && !leaving && !forced) {
                    try (var _ = heartbeatsMeanwhile()) {
                        mustMarkJoined = !ownBlock.tryMarkJoined();
                    }
                }
                if (received != null
                        && received.type() == QuorumMessage.Type.HEARTBEAT
                        && !election.isLeaderless()
                        && election.role() != QuorumStatus.Role.LEADER) {
                    outages.leaderSeen();
                }
            }
            endOrderly(election);
        } catch (FsException e) {
            endAfter(e, election);
        } finally {
            stopServer();
        }
    }

    /** Reads where the volume stands, records BEGIN, and makes a follower. */
    private Election begin(boolean led) throws FsException {
        long term = 0;
        Election.Others others = Election.Others.NONE;
        Map<Integer, QuorumBlock> all = new TreeMap<>();
        for (int nr = 0; nr < QuorumConfig.SLOTS; nr++) {
            if (!config.isPresent(nr)) {
                continue;
            }
            if (nr != slot && others == Election.Others.NONE) {
                others = Election.Others.FOLLOW;
            }
            try {
                QuorumBlock block = blocks.read(nr);
                term = maxTerm(term, block);
                all.put(nr, block);
            } catch (FsException e) {
                LOG.log(
                        Level.WARNING,
                        "quorum block of slot {0} is skipped: {1}; ''scoutfs check'' shows what is damaged",
                        nr,
                        e.getMessage());
            }
        }
        // A leader of the own slot is gone or, with the slot given twice, is about to see our BEGIN and to end.
        if (all.entrySet().stream()
                .anyMatch(entry -> entry.getKey() != slot && entry.getValue().mayStillLead(all.values()))) {
            others = Election.Others.MAY_LEAD;
        }
        recordBegin(term);
        HostClock clock = host.clock();
        return new Election(
                slot,
                QuorumSlots.votesNeeded(config),
                term,
                led ? Election.Others.NONE : others,
                clock::nanoTime,
                host.random(),
                () -> TimeUnit.MILLISECONDS.toNanos(heartbeatTimeoutMs.getAsLong()),
                server,
                new Effects(),
                members,
                counters);
    }

    private void recordBegin(long term) throws FsException {
        for (int attempts = 1; !record(QuorumBlockEvent.BEGIN, term); attempts++) {
            if (attempts >= BEGIN_ATTEMPTS) {
                failure = ownBlock.failure();
            }
            Uninterruptibly.await(() -> host.clock().sleep(OwnQuorumBlock.RETRY_NANOS));
        }
        failure = null;
    }

    /** As {@link Election.Effects#record}. A mount that ends does not wait for a device that fails. */
    private boolean record(QuorumBlockEvent event, long term) throws FsException {
        if (leaving || forced) {
            ownBlock.write(event, term);
            return true;
        }
        long begun = host.clock().nanoTime();
        boolean written = ownBlock.tryWrite(event, term);
        if (host.clock().nanoTime() - begun > SLOW_WRITE_NANOS) {
            outages.noteDevice(devices.timeoutNanos());
        }
        return written;
    }

    /** Returns null unless the own server serves. The others then elect another when the device timeout is over. */
    private @Nullable HeartbeatsMeanwhile heartbeatsMeanwhile() {
        long term = status.term();
        if (!status.isLeader() || server.state() != ServerControl.State.UP) {
            return null;
        }
        long nanos = devices.timeoutNanos() - TimeUnit.MILLISECONDS.toNanos(heartbeatTimeoutMs.getAsLong());
        return new HeartbeatsMeanwhile(host, nanos, () -> new Effects().sendToAll(QuorumMessage.Type.HEARTBEAT, term));
    }

    /** Reports to the other members, notes outages, and gives up the lead if this host cannot do its part. */
    private void watchHealth(Election election) {
        if (forced || config.countPresent() == 1) {
            return;
        }
        leaderless = election.isLeaderless();
        devices.probe();
        DeviceStalls stalls = devices.stalls();
        boolean leads = election.role() == QuorumStatus.Role.LEADER;
        if (leads && server.state() == ServerControl.State.UP) {
            outages.leaderSeen();
        }
        if (!stalls.metadataWorks()) {
            outages.noteDevice(devices.timeoutNanos());
        }
        if (!members.hasMajority()) {
            if (outages.isRecent()) {
                // If the storage takes no writes either, the leader cannot record its stop, and needs more time.
                devices.probeWrites();
            }
            outages.note(TimeUnit.MILLISECONDS.toNanos(heartbeatTimeoutMs.getAsLong()));
        }
        switch (fitness.judge(leads, stalls)) {
            case FIT -> {}
            case STEP_DOWN -> server.stop();
            case ABDICATE -> election.abdicate();
        }
        watchLeaderHost(election);
        boolean leadsNow = election.role() == QuorumStatus.Role.LEADER;
        members.send(leadsNow, election.isLeaderless(), stalls, leadsNow && server.isWithoutModule());
    }

    /** A leader whose host is down is not waited for, unless the administrator has asked for a longer timeout. */
    private void watchLeaderHost(Election election) {
        int leader = election.leader();
        if (leader == Election.NO_LEADER
                || !members.allowsHostCheck(leader, election.heartbeatNanos())
                || heartbeatTimeoutMs.getAsLong() > DEFAULT_HEARTBEAT_TIMEOUT_MS) {
            return;
        }
        if (slotHosts[leader].isDown(config.slot(leader), election.heartbeatNanos())
                && members.hasMajority()
                && !outages.isRecent()) {
            LOG.log(
                    Level.INFO,
                    "the host of the leader, {0}, has not answered for {1} s",
                    config.slot(leader).dotted(),
                    HostCheck.DOWN_SECONDS);
            election.doesNotLead(leader);
        }
    }

    private static long maxTerm(long atLeast, QuorumBlock block) {
        long max = atLeast;
        for (Event event : block.events()) {
            if (event.rid() != 0 && Long.compareUnsigned(event.term(), max) > 0) {
                max = event.term();
            }
        }
        return max;
    }

    /**
     * Waits for a message until the deadline, which may have passed: then for what has already arrived. Returns early
     * without one if the own server has changed or the agent is to leave.
     */
    private @Nullable QuorumMessage receive(Election election) throws FsException {
        boolean wasLeaving = leaving;
        ServerControl.State before = server.state();
        int unacceptable = 0;
        while (true) {
            watchHealth(election);
            long left = election.deadline() - host.clock().nanoTime();
            QuorumSocket.Received received = socket.receive(Math.min(Math.max(left, 0) + 1, SLICE_NANOS));
            if (received != null) {
                QuorumMessage message = received.message();
                MemberReport report = received.report();
                if (message != null && report == null) {
                    return message;
                }
                if (message != null && report != null) {
                    members.received(message.from(), report);
                    if (!report.leads()) {
                        election.doesNotLead(message.from());
                    }
                }
                if (++unacceptable == UNACCEPTABLE_LIMIT) {
                    return null;
                }
                // A heartbeat may be behind it: strangers do not make the time run out (R1).
                continue;
            }
            if (left <= SLICE_NANOS || server.state() != before || leaving != wasLeaving || forced) {
                return null;
            }
        }
    }

    private void endOrderly(Election election) throws FsException {
        if (forced) {
            stopServer();
            election.recordStopAtEnd();
            return;
        }
        ownBlock.write(QuorumBlockEvent.END, election.term());
        status = idle();
    }

    /** The agent cannot go on. A server without heartbeats must not (R11). */
    private void endAfter(FsException error, @Nullable Election election) {
        failure = error;
        if (!forced) {
            LOG.log(
                    Level.ERROR,
                    "quorum service saw error {0}, shutting down.  This mount is no longer participating in quorum. "
                            + " It should be remounted to restore service. ({1})",
                    -error.errno().number(),
                    error.getMessage());
        }
        stopServer();
        if (election != null) {
            try {
                election.recordStopAtEnd();
            } catch (FsException e) {
                Level level = forced ? Level.DEBUG : Level.WARNING;
                LOG.log(
                        level,
                        "the stop of the server was not recorded: {0}; the next leader has this mount fenced",
                        e.getMessage());
            }
        }
    }

    /** Returns when the own server is down. */
    private void stopServer() {
        Uninterruptibly.await(() -> {
            while (server.state() != ServerControl.State.DOWN) {
                server.stop();
                host.clock().sleep(SLICE_NANOS);
            }
        });
    }

    private QuorumStatus idle() {
        return new QuorumStatus(
                slot,
                0,
                0,
                QuorumBlockEvent.BEGIN,
                QuorumStatus.Role.FOLLOWER,
                Election.NO_VOTE,
                0,
                host.clock().nanoTime(),
                List.of(),
                List.of(),
                List.of());
    }

    /** What the election does to the world. Called by the agent's thread. */
    private final class Effects implements Election.Effects {
        @Override
        public void sendToAll(QuorumMessage.Type type, long term) {
            if (!forced) {
                socket.sendToAll(type, term);
            }
        }

        @Override
        public void send(int to, QuorumMessage.Type type, long term) {
            if (!forced) {
                socket.send(to, type, term);
            }
        }

        @Override
        public boolean record(QuorumBlockEvent event, long term) throws FsException {
            try (var _ = event == QuorumBlockEvent.FENCE ? heartbeatsMeanwhile() : null) {
                return QuorumAgent.this.record(event, term);
            }
        }

        @Override
        public void publish(Election election) {
            QuorumBlockEvent last = ownBlock.last();
            status = new QuorumStatus(
                    slot,
                    election.term(),
                    election.serverStartTerm(),
                    last == null ? QuorumBlockEvent.BEGIN : last,
                    election.role(),
                    election.voteFor(),
                    election.voteBits(),
                    election.deadline(),
                    socket.lastSent(),
                    socket.lastReceived(),
                    election.delays().list());
        }
    }
}
