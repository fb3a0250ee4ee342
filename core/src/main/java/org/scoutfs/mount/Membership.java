package org.scoutfs.mount;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.host.NetworkGuard;
import org.scoutfs.host.Networks;
import org.scoutfs.net.ServerLocator;
import org.scoutfs.quorum.DeafMembers;
import org.scoutfs.quorum.EarlierLeaders;
import org.scoutfs.quorum.Outages;
import org.scoutfs.quorum.QuorumAgent;
import org.scoutfs.quorum.QuorumSlots;
import org.scoutfs.quorum.QuorumStatus;
import org.scoutfs.quorum.ServerControl;
import org.scoutfs.server.DataVerdict;
import org.scoutfs.server.FenceRequests;
import org.scoutfs.server.FenceRules;
import org.scoutfs.server.Server;
import org.scoutfs.server.ServerConfig;
import org.scoutfs.server.ServerOptions;
import org.scoutfs.server.SoleMount;

/**
 * The part of a mount in leading the cluster: a member of the quorum takes part in elections and has a server, which
 * runs while it leads. A mount without quorum slot has neither, and everything here does nothing for it.
 */
final class Membership implements AutoCloseable {
    /** A volume with one member whose server failed to start so often is not waited for. */
    private static final int START_ATTEMPTS = 3;

    private final MountContext mount;
    private final Storage storage;
    private final QuorumConfig config;
    private final Outages outages;
    private final @Nullable Server server;

    /** Null without the mount option exclusive. */
    private final @Nullable SoleMount sole;

    private volatile @Nullable QuorumAgent agent;

    Membership(MountContext mount, Storage storage, FenceRequests fences) {
        this.mount = mount;
        this.storage = storage;
        this.config = mount.volume().quorumConfig();
        this.outages = new Outages(mount.host().clock());
        this.sole = mount.options().exclusive() ? new SoleMount(mount.host().clock()) : null;
        this.server = mount.options().isQuorumMember() ? new Server(serverConfig(fences), storage.stamps) : null;
    }

    private ServerConfig serverConfig(FenceRequests fences) {
        MountOptions options = mount.options();
        return new ServerConfig(
                mount.host(),
                mount.counters(),
                mount.triggers(),
                storage.blocks,
                storage.superBlock,
                mount.identity(),
                new EarlierLeaders(storage.quorumBlocks, config, mount.fsid(), mount.rid(), mount.counters(), outages),
                fences,
                mount.devices().meta()::sizeBytes,
                mount.devices().data()::sizeBytes,
                config.slot(slot()),
                mount.rid(),
                new ServerOptions(
                        () -> options.getInt(MountOption.TCP_KEEPALIVE_TIMEOUT_MS),
                        () -> options.getInt(MountOption.LOG_MERGE_WAIT_TIMEOUT_MS),
                        guard("connections", "net_refused_host"),
                        () -> options.get(MountOption.SLOW_OPERATION_MS),
                        sole,
                        () -> options.get(MountOption.MAX_FILE_LOCKS)),
                new FenceRules(
                        () -> options.get(MountOption.QUORUM_HEARTBEAT_TIMEOUT_MS),
                        () -> options.get(MountOption.FENCE_SILENCE_TIMEOUT_MS),
                        storage.health,
                        LivingRid::isSigned,
                        outages::isDeviceOutageRecent));
    }

    private NetworkGuard guard(String what, String counter) {
        return new NetworkGuard(
                what,
                mount.options()::networks,
                address -> mount.isLocalAddress().test(InetAddr.ipv4(address, 0)),
                mount.host().clock(),
                mount.counters().get(counter));
    }

    /** @throws FsException EINVAL if this is a member and would not listen to all others */
    void check(Networks networks) throws FsException {
        if (server != null) {
            QuorumSlots.check(config, networks);
        }
    }

    private int slot() {
        return mount.options().getInt(MountOption.QUORUM_SLOT_NR);
    }

    /** Begins to take part in elections. */
    void start() throws FsException {
        // also of a mount without slot: it would look for a server that cannot be reached
        QuorumSlots.check(config);
        if (sole != null) {
            QuorumSlots.checkSole(config, slot());
        }
        if (server != null) {
            QuorumSlots.check(config, slot());
            check(mount.options().networks());
            agent = QuorumAgent.start(
                    mount.host(),
                    storage.quorumBlocks,
                    config,
                    mount.fsid(),
                    slot(),
                    mount.rid(),
                    () -> mount.options().get(MountOption.QUORUM_HEARTBEAT_TIMEOUT_MS),
                    server,
                    mount.counters(),
                    guard("messages of elections", "quorum_refused_host"),
                    mount.isSuccessor(),
                    storage.health,
                    outages);
        }
    }

    /** With the mount option exclusive: returns when no other mount is there, and none can come any more. */
    void awaitSole() throws InterruptedException {
        if (sole != null) {
            sole.await();
        }
    }

    boolean isLeaderless() {
        QuorumAgent running = agent;
        return running != null && running.isLeaderless();
    }

    List<DeafMembers.Member> deafMembers() {
        QuorumAgent running = agent;
        return running == null ? List.of() : running.deafMembers();
    }

    /** The cluster has an item of this mount. */
    void joined() {
        QuorumAgent running = agent;
        if (running != null) {
            running.joined();
        }
    }

    /** Whether this leader is the own server. */
    boolean isOwn(ServerLocator.Location leader) {
        return server != null && leader.address().equals(config.slot(slot()));
    }

    /** As {@link Server#judgeDataDevice}; only for a member. */
    DataVerdict judgeDataDevice() {
        return Objects.requireNonNull(server).judgeDataDevice();
    }

    void passedDataProof() {
        if (server != null) {
            server.passedDataProof();
        }
    }

    /** Null of a mount without quorum slot. */
    @Nullable
    Server server() {
        return server;
    }

    /** Whether this is the only mount of the volume. Such a mount leads. */
    boolean isAlone() {
        return server != null && server.hasOneMount();
    }

    /** Whether the own server runs, or is about to. */
    boolean leads() {
        return server != null && server.state() != ServerControl.State.DOWN;
    }

    /** Null of a mount without quorum slot, and before {@link #start}. */
    @Nullable
    QuorumStatus status() {
        QuorumAgent running = agent;
        return running == null ? null : running.status();
    }

    /** Why this mount takes no part in the quorum any more; null while it does, and of a mount without quorum slot. */
    @Nullable
    FsException failure() {
        QuorumAgent running = agent;
        return running == null ? null : running.failure();
    }

    /** Why waiting for a server is in vain, as far as this mount knows; null while there is hope. */
    @Nullable
    FsException whyNoServer() {
        if (agent == null || server == null) {
            return null;
        }
        FsException failure = failure();
        if (failure != null) {
            return new FsException(failure.errno(), "cannot take part in the quorum: " + failure.getMessage(), failure);
        }
        FsException company = sole == null ? null : sole.company();
        if (company != null) {
            return company;
        }
        // others may lead where there are others
        FsException start = config.countPresent() == 1 ? server.failure(START_ATTEMPTS) : null;
        return start == null
                ? null
                : new FsException(
                        start.errno(), "the server of this volume cannot start: " + start.getMessage(), start);
    }

    void forceUnmount() {
        QuorumAgent running = agent;
        if (running != null) {
            running.forceUnmount();
        }
    }

    @Override
    public void close() throws FsException {
        QuorumAgent running = agent;
        if (running != null) {
            running.close();
        }
    }
}
