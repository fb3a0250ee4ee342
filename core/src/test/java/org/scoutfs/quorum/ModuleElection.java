package org.scoutfs.quorum;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.QuorumBlockFile;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.wire.QuorumMessage;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.quorum.QuorumStatus.Role;
import org.scoutfs.quorum.ServerControl.State;

/**
 * A model of the kernel module's part in elections: the 13 steps of spec/cluster/quorum.md#the-loop-of-the-agent,
 * without this project's additions. It sends no reports, ignores lower terms, and ends at the first error of a write.
 */
public final class ModuleElection {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.quorum");

    private final Host host;
    private final int slot;
    private final int votesNeeded;
    private final long heartbeatTimeoutNanos;
    private final ServerControl server;
    private final QuorumSocket socket;
    private final OwnQuorumBlock block;
    private final Set<Integer> votes = new HashSet<>();
    private final Thread thread;
    private Role role = Role.FOLLOWER;
    private long term;
    private long serverTerm;
    private long deadline;
    private int candidacies;
    private boolean voted;
    private boolean fenceWritten;
    private boolean leaving;

    /** Starts the loop. */
    public ModuleElection(
            Host host,
            QuorumBlockFile blocks,
            SuperBlock volume,
            int slot,
            long rid,
            long heartbeatTimeoutMs,
            ServerControl server)
            throws FsException {
        QuorumConfig config = volume.quorumConfig();
        this.host = host;
        this.slot = slot;
        this.votesNeeded = QuorumSlots.votesNeeded(config);
        this.heartbeatTimeoutNanos = MILLISECONDS.toNanos(heartbeatTimeoutMs);
        this.server = server;
        this.socket =
                QuorumSocket.bind(host.network(), config, slot, volume.fsid(), host.clock(), new Counters(), _ -> true);
        this.block = new OwnQuorumBlock(blocks, slot, rid, host.clock(), new Counters());
        armElectionTimeout();
        for (int other = 0; other < config.countPresent(); other++) {
            QuorumBlock found = blocks.read(other);
            found.events().forEach(event -> term = Math.max(term, event.term()));
            if (found.mayHaveServer()) {
                deadline = now() + heartbeatTimeoutNanos;
            }
        }
        block.write(QuorumBlockEvent.BEGIN, term);
        this.thread = host.threads().virtual("module election", this::run);
    }

    /** Returns the term in which this member leads, or 0. */
    public long leadingTerm() {
        return role == Role.LEADER ? term : 0;
    }

    /** Returns how often this member has stood for election. */
    public int candidacies() {
        return candidacies;
    }

    /** Whether an error has ended the loop. Only a new mount votes again. */
    public boolean hasFailed() {
        return !leaving && !thread.isAlive();
    }

    /** Returns when the loop has ended and the server is down. */
    public void close() {
        leaving = true;
        Uninterruptibly.await(thread::join);
        stopServer();
    }

    private void run() {
        try (socket) {
            while (!leaving) {
                QuorumSocket.Received received = socket.receive(Math.max(0, deadline - now()) + 1);
                QuorumMessage message = received == null ? null : received.message();
                pass(message == null || message.term() < term ? null : message);
            }
            if (serverTerm != 0) {
                stopServer();
                socket.sendToAll(QuorumMessage.Type.RESIGNATION, term);
                block.write(QuorumBlockEvent.STOP, serverTerm);
            }
            block.write(QuorumBlockEvent.END, term);
        } catch (FsException e) {
            LOG.log(System.Logger.Level.INFO, "the module votes no more: {0}", e.getMessage());
        }
    }

    private void pass(@Nullable QuorumMessage message) throws FsException {
        QuorumMessage.Type type = message == null ? null : message.type();
        if (message != null && message.term() > term) {
            term = message.term();
            become(Role.FOLLOWER);
            block.write(QuorumBlockEvent.TERM, term);
        }
        if (type == QuorumMessage.Type.HEARTBEAT) {
            deadline = now() + heartbeatTimeoutNanos;
        }
        if (type == QuorumMessage.Type.RESIGNATION && role == Role.FOLLOWER) {
            armElectionTimeout();
        }
        if (role != Role.LEADER && message == null && now() > deadline) {
            if (server.state() != State.DOWN) {
                armElectionTimeout();
                return;
            }
            become(Role.CANDIDATE);
            candidacies++;
            votes.add(slot);
            socket.sendToAll(QuorumMessage.Type.REQUEST_VOTE, ++term);
            block.write(QuorumBlockEvent.TERM, term);
        }
        if (role == Role.CANDIDATE && type == QuorumMessage.Type.VOTE) {
            votes.add(message.from());
        }
        if (role == Role.CANDIDATE && votes.size() >= votesNeeded) {
            role = Role.LEADER;
            heartbeat();
            block.write(QuorumBlockEvent.ELECT, term);
            serverTerm = term;
            fenceWritten = false;
            server.start(term);
        }
        watchServer();
        if (role == Role.LEADER && now() > deadline) {
            heartbeat();
        }
        if (role == Role.FOLLOWER && type == QuorumMessage.Type.REQUEST_VOTE && !voted) {
            voted = true;
            socket.send(message.from(), QuorumMessage.Type.VOTE, term);
        }
    }

    /** Steps 9 to 11. */
    private void watchServer() throws FsException {
        if (role == Role.LEADER && !fenceWritten && server.state() == State.UP) {
            block.write(QuorumBlockEvent.FENCE, term);
            fenceWritten = true;
        }
        if (role != Role.LEADER || term != serverTerm) {
            server.stop();
        }
        if (serverTerm != 0 && server.state() == State.DOWN) {
            if (role == Role.LEADER) {
                become(Role.FOLLOWER);
                socket.sendToAll(QuorumMessage.Type.RESIGNATION, serverTerm);
            }
            block.write(QuorumBlockEvent.STOP, serverTerm);
            serverTerm = 0;
        }
    }

    private void become(Role next) {
        role = next;
        voted = false;
        votes.clear();
        armElectionTimeout();
    }

    private void heartbeat() {
        socket.sendToAll(QuorumMessage.Type.HEARTBEAT, term);
        deadline = now() + Election.HEARTBEAT_INTERVAL_NANOS;
    }

    private void armElectionTimeout() {
        deadline = now() + Election.ELECTION_TIMEOUT_NANOS + host.random().nextLong(Election.ELECTION_JITTER_NANOS);
    }

    private void stopServer() {
        while (server.state() != State.DOWN) {
            server.stop();
            Uninterruptibly.await(() -> host.clock().sleep(MILLISECONDS.toNanos(10)));
        }
    }

    private long now() {
        return host.clock().nanoTime();
    }
}
