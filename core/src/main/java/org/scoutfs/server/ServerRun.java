package org.scoutfs.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.Greeting;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockRecover;
import org.scoutfs.format.wire.OpenInoMap;
import org.scoutfs.net.Association;
import org.scoutfs.net.ServerEvents;
import org.scoutfs.net.ServerNetwork;
import org.scoutfs.quorum.QuorumSlots;

/**
 * One running server: everything of one term, made by {@link #start}, ended by {@link #close}
 * (spec/cluster/server-life.md#starting-a-server and spec/cluster/server-life.md#stopping-a-server). Any failure inside
 * is given to {@link Server#fail} and ends the run from outside.
 */
final class ServerRun implements ServerEvents, RecoveryTracker.Listener, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ServerRun.class.getName());
    private static final String FILE_LOCK_ENTRIES = "file_lock_leader_entries";

    private final ServerConfig config;
    private final Server server;
    private final long term;
    private final ServerNetwork network;
    private final ServerVolume volume;
    private final ServerCommit commit;
    private final RecoveryTracker recovery;
    private final LockMoves moves;
    private final LockServer locks;
    private final OpenInodeMap openInodes;
    private final FileLockServer fileLocks;
    private final LockRecovery lockRecovery;
    private final MountedClients mounted;
    private final Reclaim reclaim;
    private final DataWitnesses dataWitnesses;
    private final Farewells farewells;
    private final ServerServices services;
    private final MergedTreeFreeing freeing;
    private final ServerWorker farewellWorker;
    private final ServerWorker reclaimWorker;
    private final ServerWorker freeingWorker;
    private final Watchdog watchdog;
    private final ServerWorker watchdogWorker;

    /** @param network bound and not started; this owns it from now on */
    ServerRun(ServerConfig config, Server server, long term, StopSignal stop, ServerNetwork network, SuperBlock found) {
        this.config = config;
        this.server = server;
        this.term = term;
        this.network = network;
        this.volume =
                new ServerVolume(config.cache(), config.superBlock(), found, config.counters(), config.triggers());
        this.commit = new ServerCommit(
                new RepeatedWrites(volume, stop, config.counters().troubles()), config.counters());
        ServerContext context = new ServerContext(
                volume,
                new ServerItems(volume),
                new ServerChanges(commit, volume),
                config.host().clock(),
                stop,
                config.options());
        NetworkPeers peers = new NetworkPeers(network, rid -> watchdog().isUnfit(rid));
        this.recovery = new RecoveryTracker(config.host().clock(), this);
        this.moves = new LockMoves(config.host().clock(), config.options().slowOperationMs());
        this.locks = new LockServer(peers, volume::nextSeq, recovery::inProgress, moves, config.counters());
        this.openInodes = new OpenInodeMap(peers, recovery::awaitsGreetings);
        this.fileLocks = new FileLockServer(
                term,
                rid -> (payload, answered) -> network.send(rid, Command.FILE_LOCKS, payload, _ -> answered.run()),
                recovery::awaitsGreetings,
                config.options().maxFileLocks(),
                config.host().clock(),
                config.counters());
        this.lockRecovery = new LockRecovery(peers, recovery, locks, volume);
        this.mounted = new MountedClients(context, peers);
        SrchService srch = new SrchService(context, config.counters(), config.triggers());
        VolumeOptionsService options = new VolumeOptionsService(context);
        LogTreesService logTrees =
                new LogTreesService(context, srch, options, peers, config.counters(), config.triggers());
        LogMergeService logMerge = new LogMergeService(context, this::freeMergedTrees, config.counters());
        this.reclaim = new Reclaim(context, locks, openInodes, fileLocks::remove, logTrees, srch, logMerge, mounted);
        int votesNeeded = QuorumSlots.votesNeeded(found.quorumConfig());
        this.watchdog = new Watchdog(config, found.quorumConfig(), network, new Watched());
        this.dataWitnesses = new DataWitnesses(
                config, server.stamps(), term, votesNeeded > 1, server::isJoining, recovery::inProgress);
        this.farewells = new Farewells(
                mounted,
                rid -> network.isConnected(rid) && !watchdog.isUnfit(rid),
                dataWitnesses::isUnproved,
                recovery,
                reclaim,
                votesNeeded);
        this.freeing = new MergedTreeFreeing(context);
        this.farewellWorker = worker("scoutfs-server-farewell", this::letLeave);
        this.reclaimWorker = worker("scoutfs-server-reclaim", this::reclaimFenced);
        this.freeingWorker = worker("scoutfs-server-freeing", this::freeAll);
        this.watchdogWorker = worker("scoutfs-server-watchdog", watchdog::run);
        this.services = new ServerServices(
                context,
                logTrees,
                logMerge,
                srch,
                new StatfsService(context),
                options,
                new ResizeService(context, config.metaBytes(), config.dataBytes()),
                locks,
                openInodes,
                fileLocks,
                farewells,
                new ActivityRelay(network, this::report),
                dataWitnesses,
                farewellWorker::wake);
        peers.onResponse(Command.LOCK, response -> locks.response(response.rid(), LockMessage.of(response.payload())));
        for (Command command : List.of(Command.OPEN_INO_MAP, Command.FILE_GROWTH)) {
            peers.onResponse(
                    command, response -> openInodes.response(response.rid(), OpenInoMap.of(response.payload())));
        }
        peers.onResponse(Command.LOCK_RECOVER, response -> {
            if (lockRecovery.response(response.rid(), LockRecover.of(response.payload()))) {
                farewellWorker.wake();
            }
        });
    }

    /** Reads what must be known, and accepts connections. */
    void start() throws FsException {
        orStandStill(volume::checkFreeSpace);
        orStandStill(this::readMounts);
        for (FenceRequest request : config.fences().list()) {
            network.evict(request.rid());
        }
        recovery.start(config.fences()::isGone);
        network.start(term, ServerRequests.handlers(services), this);
        watchdogWorker.wake();
        config.counters().gauge(LeaderReport.NO_MAJORITY, () -> watchdog.hasMajority() ? 0 : 1);
        config.counters().gauge(FILE_LOCK_ENTRIES, fileLocks::entries);
        reclaimWorker.wake();
        freeingWorker.wake();
        if (config.options().sole() != null) {
            farewellWorker.wake();
        }
    }

    private void orStandStill(ServerWorker.Work step) throws FsException {
        try {
            step.run();
        } catch (FsException e) {
            if (!commit.standstill().covers(e)) {
                throw e;
            }
        }
    }

    private void readMounts() throws FsException {
        ServerContext context = services.context();
        context.changes().read(() -> {
            ItemTable.Entry<MountedClient> client =
                    context.items().mountedClients.first();
            while (client != null) {
                recovery.prepare(client.key().first(), client.value().addr());
                client = context.items().mountedClients.after(client);
            }
            for (LogTrees trees : context.items().allLogTrees()) {
                followStoredSeq(trees);
            }
            return true;
        });
    }

    /**
     * Stored items may have this seq, however far ahead it is, and new ones must get greater ones. Only from 2^63 on is
     * that refused: numbers could wrap around, and then every change would lose against older items.
     */
    private void followStoredSeq(LogTrees trees) throws CorruptionException {
        long stored = trees.maxItemSeq();
        if (stored < 0 && volume.seq() >= 0) {
            throw new CorruptionException("log trees item " + trees.key() + " has max_item_seq "
                    + Long.toUnsignedString(stored) + ", but the volume is at seq " + volume.seq());
        }
        volume.raiseSeq(stored);
    }

    /** Called once, from no thread of this run. Nothing is written any more on return. */
    @Override
    public void close() {
        config.counters().gauge(LeaderReport.NO_MAJORITY, () -> 0);
        config.counters().gauge(FILE_LOCK_ENTRIES, () -> 0);
        watchdog.stop();
        watchdogWorker.close();
        farewellWorker.close();
        reclaimWorker.close();
        network.close();
        fileLocks.close();
        freeingWorker.close();
        recovery.stop();
        commit.close();
        volume.forget();
        locks.clear();
        openInodes.clear();
    }

    ServerNetwork network() {
        return network;
    }

    private LeaderReport report() {
        return new LeaderReport(config.fenceRules().devices().stalls().bothWork(), watchdog.holdUps());
    }

    int greetedMounts() {
        return mounted.greetedCount();
    }

    Watchdog watchdog() {
        return watchdog;
    }

    LockMoves moves() {
        return moves;
    }

    ServerServices services() {
        return services;
    }

    @Override
    public Admission admit(Greeting greeting, InetAddr peer) throws FsException {
        long rid = greeting.rid();
        if (rid == 0 || rid == -1) {
            throw new FsException(Errno.EINVAL, "greeting of impossible rid " + Long.toHexString(rid));
        }
        if (config.fences().find(rid) != null) {
            return Admission.REFUSED;
        }
        SoleMount sole = config.options().sole();
        if (sole != null && rid != config.rid()) {
            Admission judged = sole.judge(greeting, peer, mounted.isKnown(rid));
            if (judged != Admission.WELCOME) {
                return judged;
            }
        }
        if (greeting.serverTerm() == 0) {
            mounted.remember(greeting, peer);
            farewellWorker.wake();
            return Admission.WELCOME;
        }
        // One that knows this term has an association, or is sent away by the network.
        boolean known = greeting.serverTerm() == term || greeting.isFarewell() || mounted.isKnown(rid);
        if (!known) {
            return Admission.REFUSED;
        }
        mounted.greets(greeting, peer);
        return Admission.WELCOME;
    }

    @Override
    public void attached(Association association, boolean firstContact) {
        long rid = association.rid();
        watchdog.greeted(association);
        // With one more who can vote another one may leave.
        farewellWorker.wake();
        if (firstContact) {
            dataWitnesses.retain(other -> network.find(other) != null);
            dataWitnesses.greeted(
                    rid,
                    Objects.requireNonNullElse(association.peer(), InetAddr.NONE),
                    recovery.isPending(rid, RecoveryTracker.Step.GREETING),
                    association.knows(Command.DATA_PROOF));
            mounted.connected(rid);
            openInodes.add(rid);
            try {
                lockRecovery.begin(rid);
            } catch (FsException e) {
                LOG.log(
                        System.Logger.Level.DEBUG,
                        "mount {0} left at once: {1}",
                        Long.toHexString(rid),
                        e.getMessage());
            }
        }
        fileLocks.greeted(
                rid, association.knows(Command.FILE_LOCKS), recovery.isPending(rid, RecoveryTracker.Step.GREETING));
        recovery.done(rid, RecoveryTracker.Step.GREETING);
    }

    @Override
    public boolean isGone(long rid, InetAddr lastPeer) {
        return config.fences().isGone(rid, lastPeer);
    }

    /**
     * A mount that owns nothing any more is not fenced: it had lost its connection when its farewell was answered, and
     * learned from its missing item that it may go.
     */
    @Override
    public void reconnectTimedOut(long rid, InetAddr lastPeer) {
        try {
            if (!commit.standstill().isOn() && mounted.isKnown(rid)) {
                config.fences().add(rid, lastPeer, FenceRequest.Reason.CLIENT_RECONNECT);
            } else {
                reclaim.forget(rid);
                network.readmit(rid);
            }
        } catch (FsException e) {
            server.fail(this, e);
        }
    }

    @Override
    public boolean hasMajority() {
        return watchdog.hasMajority();
    }

    @Override
    public boolean isTimeUp() {
        return hasMajority() && !config.fenceRules().afterDeviceOutage().getAsBoolean();
    }

    @Override
    public void listenerFailed(FsException failure) {
        server.fail(this, failure);
    }

    @Override
    public void greeted() throws FsException {
        fileLocks.recovered();
        openInodes.recovered();
    }

    @Override
    public void recovered() throws FsException {
        openInodes.recovered();
        locks.recovered();
        farewellWorker.wake();
    }

    @Override
    public void late(List<RecoveryTracker.Late> mounts) {
        for (RecoveryTracker.Late late : mounts) {
            network.evict(late.rid());
            if (commit.standstill().isOn()) {
                // It can change nothing, and may have left long ago without being taken off the list.
                fileLocks.remove(late.rid());
                recovery.reclaimed(late.rid());
                continue;
            }
            config.fences().add(late.rid(), late.addr(), FenceRequest.Reason.CLIENT_RECOVERY);
        }
    }

    @Override
    public void failed(FsException error) {
        server.fail(this, error);
    }

    /** A fence request was answered. */
    void fenceAnswered() {
        reclaimWorker.wake();
    }

    /** Also looks whether the last one has left that is in the way of a mount that wants the volume for itself. */
    private void letLeave() throws FsException {
        farewells.pass();
        SoleMount sole = config.options().sole();
        if (sole != null && !recovery.inProgress() && !mounted.isAnyBut(config.rid())) {
            sole.becomeAlone();
        }
    }

    private void reclaimFenced() throws FsException {
        @Nullable FenceRequest request;
        while (!reclaimWorker.isClosing() && (request = config.fences().answered()) != null) {
            if (request.state() == FenceRequest.State.ERROR) {
                throw new FsException(
                        Errno.EIO,
                        "saw error indicator on fence request for rid %016x, shutting down server"
                                .formatted(request.rid()));
            }
            reclaim.reclaim(request.rid());
            config.fences().remove(request);
            LOG.log(
                    System.Logger.Level.INFO,
                    "successfully reclaimed resources for fenced rid {0}",
                    "%016x".formatted(request.rid()));
            network.readmit(request.rid());
            recovery.reclaimed(request.rid());
            farewellWorker.wake();
        }
    }

    private void freeMergedTrees() {
        freeingWorker.wake();
    }

    private void freeAll() throws FsException {
        freeing.freeAll(freeingWorker::isClosing);
    }

    private ServerWorker worker(String name, ServerWorker.Work work) {
        return new ServerWorker(config.host().threads(), name, work, error -> server.fail(this, error));
    }

    /** This run as its watchdog sees it. */
    private final class Watched implements Watchdog.Subject {
        @Override
        public Map<Long, MountedClient> greeted() {
            return mounted.greeted();
        }

        @Override
        public List<RecoveryTracker.Late> recovering() {
            return recovery.allLate();
        }

        @Override
        public boolean isRecoveryAwaited(long rid) {
            return locks.hasWaiterOtherThan(rid) || openInodes.hasWaiter() || fileLocks.hasWaiterOtherThan(rid);
        }

        @Override
        public List<Demand> demands() {
            List<Demand> demands = new ArrayList<>(locks.demands());
            demands.addAll(openInodes.demands());
            demands.addAll(fileLocks.demands());
            return demands;
        }

        @Override
        public void fence(long rid, InetAddr address, String reason) {
            if (commit.standstill().isOn()) {
                return;
            }
            LOG.log(
                    System.Logger.Level.ERROR,
                    "mount {0} at {1} is given up: {2}",
                    "%016x".formatted(rid),
                    address.dotted(),
                    reason);
            boolean recovers = recovery.isPending(rid, RecoveryTracker.Step.LOCKS);
            network.evict(rid);
            config.fences()
                    .add(
                            rid,
                            address,
                            recovers ? FenceRequest.Reason.CLIENT_RECOVERY : FenceRequest.Reason.CLIENT_RECONNECT);
        }

        @Override
        public void silent(Set<Long> rids) throws FsException {
            openInodes.setSilent(rids);
        }

        @Override
        public void returned() {
            farewellWorker.wake();
        }
    }
}
