package org.scoutfs.mount;

import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.alloc.SpaceDamage;
import org.scoutfs.client.MountedClientItem;
import org.scoutfs.client.ServerClient;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.LockReport;
import org.scoutfs.format.Key;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.host.Host;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.lock.LockClient;
import org.scoutfs.lock.LockNotes;
import org.scoutfs.lock.LockRange;
import org.scoutfs.net.ClientEvents;
import org.scoutfs.net.ConnectionStatus;
import org.scoutfs.net.Conversation;
import org.scoutfs.net.ServerLocator;
import org.scoutfs.server.FenceRequests;
import org.scoutfs.server.Server;
import org.scoutfs.trans.Transactions;
import org.scoutfs.trans.work.LogMergeWorker;
import org.scoutfs.trans.work.SrchCompactWorker;

/**
 * The parts of a mount, and the one place where their order stands: the constructor builds them, each on those before
 * it; {@link #begin} sets them to work; {@link #leave} ends them in reverse, as far as one does not need another to
 * end; {@link #forceUnmount} stops them all at once.
 */
final class MountParts {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");
    private static final long LOCK_TURN_NANOS = 20_000_000;

    final Storage storage;
    final Membership membership;
    final ServerClient client;
    final LockClient locks;
    final FileLocks fileLocks;
    final Transactions transactions;
    final FileParts files;
    final SrchCompactWorker srchWorker;
    final LogMergeWorker mergeWorker;
    final Departure departure;

    private final MountContext mount;
    private final TakeoverWatch takeover;
    private final Withdrawal withdrawal;
    private final SwitchWatch switches;
    private final DataDeviceProof dataProof;
    private final @Nullable Conversation conversation;
    private final @Nullable LockNotes lockNotes;
    private volatile boolean connecting;

    /** Something that a server does. */
    @FunctionalInterface
    private interface Wait {
        void run() throws FsException;
    }

    /** @param events of the connection to the server */
    MountParts(MountContext mount, FenceRequests fences, ClientEvents events) {
        this.mount = mount;
        Host host = mount.host();
        Counters counters = mount.counters();
        Ledger ledger = mount.ledger();
        this.conversation = ledger == null ? null : new Conversation(ledger);
        this.storage = new Storage(mount);
        this.switches = new SwitchWatch(mount, storage);
        boolean done = false;
        try {
            this.membership = new Membership(mount, storage, fences);
            this.client = client(events);
            this.takeover = new TakeoverWatch(mount, storage.quorumBlocks, events);
            this.withdrawal = new Withdrawal(host, storage.health, client, events::evicted);
            this.dataProof = new DataDeviceProof(mount, storage.stamps, client, membership);
            this.locks = new LockClient(client, host, counters, mount.options().getInt(MountOption.LOCK_IDLE_COUNT));
            this.lockNotes = ledger == null ? null : new LockNotes(locks, ledger);
            this.fileLocks = new FileLocks(
                    client::sendFileLocks,
                    mount.options().fileLocks(),
                    () -> mount.options().get(MountOption.MAX_FILE_LOCKS),
                    ledger,
                    host.clock(),
                    counters);
            this.transactions = new Transactions(
                    new OwnLeader(mount.rid(), client, membership.server(), storage.blocks),
                    storage.blocks,
                    this::totalDataBlocks,
                    host,
                    counters,
                    mount.triggers());
            this.files = new FileParts(
                    mount,
                    storage,
                    client,
                    locks,
                    fileLocks,
                    transactions,
                    this::purgeLocksIfTriggered,
                    this::hurryMerge);
            this.srchWorker = new SrchCompactWorker(client, storage.blocks, host, counters, mount.triggers());
            this.mergeWorker = new LogMergeWorker(client, storage.blocks, host, counters, mount.triggers());
            connect();
            this.departure = new Departure(
                    host,
                    client,
                    storage.superBlock,
                    storage.trees,
                    mount.volume().quorumConfig());
            done = true;
        } finally {
            if (!done) {
                storage.stop();
            }
        }
    }

    private ServerClient client(ClientEvents events) {
        ServerLocator locator =
                new LeaderLocator(storage.quorumBlocks, mount.volume().quorumConfig(), switches);
        return new ServerClient(
                mount.host(),
                mount.identity(),
                mount.rid(),
                mount.options().isQuorumMember(),
                mount.options().get(MountOption.TCP_KEEPALIVE_TIMEOUT_MS),
                mount.options().exclusive() ? () -> membership.leads() ? locator.locate() : null : locator,
                new MountedClientItem(storage.superBlock, storage.blocks, mount.rid()),
                events,
                mount.counters());
    }

    /** What parts below have to ask or tell those above them. */
    private void connect() {
        locks.setTurn(LOCK_TURN_NANOS);
        locks.setInvalidator(files.fileSystem.invalidator());
        locks.setTransactions(transactions);
        locks.setLastHolder(this::lastHolder);
        locks.setAlone(membership::isAlone);
        transactions.setParticipants(files.items, files.data.dirtyData());
        transactions.setHopeless(this::whyNoCommits);
        if (conversation != null) {
            client.resume(conversation);
        }
        client.setLocks(lockNotes == null ? locks.messages() : lockNotes);
        client.setFileLocks(fileLocks);
        client.announceDataProof();
        client.setFileLockList(() -> LockReport.ofEmbedded(fileLocks).text());
        client.setOpenInodes(files.context.inodes()::openMap);
        client.setGrowthHandler(news -> files.fileSystem.invalidator().grown(news.ino(), news.sizeBytes()));
        client.setHealth(() -> storage.health.answer(client.unanswered() > 0));
        client.setSilenceTimeoutMs(() -> mount.options().get(MountOption.FENCE_SILENCE_TIMEOUT_MS));
        client.setMetaFlush(storage.device::flush);
        client.setProbeWrites(storage.health::probeWrites);
        client.setSyncLogTrees(transactions::requestCommit);
    }

    /** Only the leader knows. */
    private long lastHolder(Key start) {
        Server server = membership.server();
        long rid = server == null ? 0 : server.lastHolder(start);
        return rid == mount.rid() ? 0 : rid;
    }

    /**
     * The order of spec/cluster/mounting.md#order-of-mounting: the agent before the client, or a volume of one member
     * never gets a server.
     */
    void begin(LongConsumer firstTransaction) throws FsException {
        membership.start();
        if (conversation != null && mount.isSuccessor()) {
            rejoin(conversation);
        } else {
            join();
        }
        startTransactions(firstTransaction);
        files.fileSystem.start();
        mergeWorker.start();
        withdrawal.start();
    }

    private void join() throws FsException {
        awaitSole();
        connecting = true;
        client.start();
        srchWorker.start();
        awaitServer();
        switches.joined();
        await(dataProof::join);
        dataProof.start();
        files.fileSystem.readRoot();
    }

    /**
     * The server knows the mount already. No cluster lock is taken here: an inherited one may be on its way to another
     * mount, which waits until the caches above are served again.
     */
    private void rejoin(Conversation inherited) throws FsException {
        dataProof.start();
        connecting = true;
        client.start();
        client.finishInherited(inherited);
        Objects.requireNonNull(lockNotes).release();
        awaitSole();
        srchWorker.start();
    }

    /** One that only reads gets a transaction, too; it needs none. */
    private void startTransactions(LongConsumer first) throws FsException {
        try {
            transactions.start(first);
            // Not sooner: a server in a standstill welcomes a mount without an item, but gives it no transaction.
            membership.joined();
        } catch (FsException e) {
            if (e.errno() == Errno.ENOLINK || e.errno() == Errno.ECONNABORTED || e.errno() == Errno.EINTR) {
                throw e;
            }
            String damage = whyNoCommits();
            String reason = damage == null
                    ? "the leader gives this mount no transaction, and its log says why: " + Reason.of(e)
                    : damage;
            if (!mount.options().readOnly()) {
                throw new FsException(damage == null ? e.errno() : Errno.EIO, reason, e);
            }
            LOG.log(
                    System.Logger.Level.WARNING,
                    "this mount only reads, and goes on without a transaction: {0}",
                    reason);
        }
    }

    /** Null unless metadata is damaged that is needed to change the volume. */
    private @Nullable String whyNoCommits() {
        String damage = new SpaceDamage(storage.superBlock, storage.blocks).find();
        return damage == null
                ? null
                : "the volume cannot be changed, since metadata is damaged that is needed for that: " + damage
                        + ". To read its files, mount it with the option ro. To mend it, unmount it everywhere and run"
                        + " 'scoutfs repair'";
    }

    /** Whether a server may know this mount, and workers may wait for one. */
    boolean isConnecting() {
        return connecting;
    }

    /** What {@link #begin} waits for, a phrase; empty if it is nothing unusual. */
    String beginWaitsFor() {
        if (!connecting) {
            return mount.options().exclusive()
                    ? "the other mounts of the volume to leave or to be fenced, as the option exclusive wants it"
                    : "";
        }
        String missing = client.missingLeader();
        if (!missing.isEmpty()) {
            return "a leader of the cluster: " + missing;
        }
        String proof = dataProof.waitsFor();
        if (!proof.isEmpty()) {
            return proof;
        }
        return client.connections().stream()
                .filter(ConnectionStatus::greeted)
                .map(leader ->
                        "the leader at " + leader.peer() + " to let it in. If that lasts, a mount that has died is not"
                                + " fenced: look at the fence agent there")
                .findFirst()
                .orElse("");
    }

    /**
     * The order of spec/cluster/mounting.md#order-of-unmounting.
     *
     * @param forced tells whether the cluster is left without a word
     */
    void leave(BooleanSupplier forced) throws FsException {
        departure.begin();
        transactions.leaving();
        client.setSyncLogTrees(() -> {});
        fileLocks.shutdown();
        files.data.endWaits();
        files.fileSystem.stop();
        mergeWorker.close();
        srchWorker.close();
        locks.shutdown();
        transactions.close();
        if (!forced.getAsBoolean()) {
            // A member that the quorum needs waits for its farewell until all other mounts leave.
            fileLocks.releaseAll();
            departure.reaches(Departure.Step.FAREWELL);
            client.farewell();
        }
        departure.close();
        takeover.close();
        client.close();
        withdrawal.close();
        dataProof.close();
        membership.close();
        locks.destroy();
        files.data.close();
        storage.close();
        FsException lost = transactions.lost();
        if (lost != null) {
            throw lost;
        }
    }

    /** May be repeated: an earlier call may have failed on its way, out of memory. */
    void forceUnmount() {
        storage.device.forceUnmount();
        // At once, whatever the rest takes: a change of memory alone would not notice.
        transactions.refuse();
        fileLocks.shutdown();
        files.data.forceUnmount();
        storage.blocks.forceUnmount();
        membership.forceUnmount();
        client.forceUnmount();
        // Also who waits for a grant that came and got lost.
        locks.shutdown();
        transactions.forceUnmount();
    }

    /**
     * With the mount option exclusive: before the mount greets, or it could not take back that the server knows it
     * ({@link org.scoutfs.server.SoleMount}).
     */
    private void awaitSole() throws FsException {
        if (!mount.options().exclusive()) {
            return;
        }
        await(() -> {
            try {
                membership.awaitSole();
            } catch (InterruptedException e) {
                throw new FsException(Errno.EINTR, "interrupted while it waited for other mounts to go", e);
            }
        });
        takeover.begin();
    }

    /** The first thing that waits for a server. */
    private void awaitServer() throws FsException {
        await(() -> locks.lockInterruptibly(LockRange.inodeGroup(VolumeLayout.ROOT_INO), LockMode.READ)
                .unlock(LockMode.READ));
    }

    /** The only waits that an interrupt ends. */
    private void await(Wait wait) throws FsException {
        try (ServerWatch watch = new ServerWatch(mount.host(), this::whyNoServer)) {
            try {
                wait.run();
            } catch (FsException e) {
                FsException reason = watch.reason();
                if (reason == null && e.errno() == Errno.EINTR) {
                    reason = new FsException(Errno.EINTR, "interrupted while it waited for a leader of the cluster", e);
                }
                throw reason == null ? e : reason;
            }
        }
    }

    private @Nullable FsException whyNoServer() {
        FsException switched = switches.failure();
        if (switched != null) {
            return switched;
        }
        FsException reason = membership.whyNoServer();
        return reason == null ? client.refusal() : reason;
    }

    private long totalDataBlocks() {
        return mount.devices().data().sizeBytes() >>> VolumeLayout.SMALL_BLOCK_SHIFT;
    }

    private void hurryMerge() {
        mergeWorker.hurry();
    }

    /** Test event of the reference: the next statfs gives back all locks that nobody uses. */
    private void purgeLocksIfTriggered() {
        if (mount.triggers().fire("statfs_lock_purge")) {
            locks.purge();
        }
    }
}
