package org.scoutfs.mount;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.ServerClient;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.counter.Trouble;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.MountIdent;
import org.scoutfs.host.Networks;
import org.scoutfs.host.secure.SecureHost;
import org.scoutfs.net.ClientEvents;
import org.scoutfs.net.ConnectionStatus;
import org.scoutfs.quorum.DeafMembers;
import org.scoutfs.quorum.DeviceStalls;
import org.scoutfs.quorum.LeaderFinder;
import org.scoutfs.quorum.QuorumStatus;
import org.scoutfs.server.FenceRequests;
import org.scoutfs.server.HoldUp;
import org.scoutfs.server.LeaderReport;
import org.scoutfs.server.LockCounts;
import org.scoutfs.server.Server;
import org.scoutfs.trans.work.SrchCompactWorker;
import org.scoutfs.vfs.LocalVfs;

/**
 * A mounted volume. {@link #open} returns when the root directory was read and the first transaction is open;
 * {@link #close} leaves the cluster cleanly: everything is committed, and the server has taken back what this mount
 * held.
 *
 * <p>Any number of mounts may exist in one JVM. All methods may be called by any thread.
 */
public final class Mount implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");

    private static final long GIVE_UP_NANOS = 10_000_000_000L;

    private final ThreadFailures threadFailures = new ThreadFailures();
    private final MountContext context;
    private final String ident;
    private final long openedNanos;
    private final FenceRequests fences;
    private final MountParts parts;
    private final MountDebug debug;
    private final Consumer<Mount> made;

    private final ReentrantLock closing = new ReentrantLock();
    private boolean closed;
    private volatile boolean forced;
    private volatile Runnable whenForced = () -> {};
    private volatile Consumer<Throwable> whenFailed = failure -> {};

    /**
     * Opens a volume on two block devices or regular files.
     *
     * @throws FsException with one sentence of what is wrong and what to do; nothing is left open
     */
    public static Mount open(Host host, Path meta, Path data, MountOptions options) throws FsException {
        return open(host, meta, data, options, FenceRequests.View.NONE, addr -> false);
    }

    /**
     * As {@link #open(Host, Path, Path, MountOptions)}.
     *
     * @param fenceView is shown the requests to fence other mounts while this one leads
     * @param isLocalAddress whether an address, which is not of the loopback network, belongs to this machine
     */
    public static Mount open(
            Host host,
            Path meta,
            Path data,
            MountOptions options,
            FenceRequests.View fenceView,
            Predicate<InetAddr> isLocalAddress)
            throws FsException {
        return open(host, meta, data, options, fenceView, isLocalAddress, mount -> {});
    }

    /**
     * As the other.
     *
     * @param made is given the mount before it joins the cluster. It may lead before it is mounted, and then need
     *     somebody who answers its fence requests
     */
    public static Mount open(
            Host host,
            Path meta,
            Path data,
            MountOptions options,
            FenceRequests.View fenceView,
            Predicate<InetAddr> isLocalAddress,
            Consumer<Mount> made)
            throws FsException {
        return open(host, meta, data, options, new Surroundings(fenceView, isLocalAddress, made, null));
    }

    /** As the other, also for a mount that may outlive its process. */
    public static Mount open(Host host, Path meta, Path data, MountOptions options, Surroundings around)
            throws FsException {
        return start(host, VolumeDevices.open(meta, data, options.readOnly()), options, around);
    }

    /**
     * As {@link #open(Host, Path, Path, MountOptions)} on devices that are open; the mount closes them, also when this
     * fails.
     */
    public static Mount open(Host host, BlockDevice meta, BlockDevice data, MountOptions options) throws FsException {
        return open(host, meta, data, options, FenceRequests.View.NONE);
    }

    /**
     * As {@link #open(Host, BlockDevice, BlockDevice, MountOptions)}.
     *
     * @param fenceView is shown the requests to fence other mounts while this one leads
     */
    public static Mount open(
            Host host, BlockDevice meta, BlockDevice data, MountOptions options, FenceRequests.View fenceView)
            throws FsException {
        return open(host, meta, data, options, fenceView, addr -> false);
    }

    /**
     * As {@link #open(Host, BlockDevice, BlockDevice, MountOptions, FenceRequests.View)}.
     *
     * @param isLocalAddress whether an address, which is not of the loopback network, belongs to this machine
     */
    public static Mount open(
            Host host,
            BlockDevice meta,
            BlockDevice data,
            MountOptions options,
            FenceRequests.View fenceView,
            Predicate<InetAddr> isLocalAddress)
            throws FsException {
        return open(host, meta, data, options, new Surroundings(fenceView, isLocalAddress, mount -> {}, null));
    }

    static Mount open(Host host, BlockDevice meta, BlockDevice data, MountOptions options, Surroundings around)
            throws FsException {
        return start(host, VolumeDevices.take(meta, data), options, around);
    }

    private static Mount start(Host host, VolumeDevices devices, MountOptions options, Surroundings around)
            throws FsException {
        Mount mount = make(host, devices, options, around);
        mount.join(_ -> {});
        return mount;
    }

    /**
     * The first half of {@link #open(Host, Path, Path, MountOptions, Surroundings)}: nothing is written and no message
     * is sent before {@link #join}, which has to follow.
     */
    public static Mount prepare(Host host, Path meta, Path data, MountOptions options, Surroundings around)
            throws FsException {
        return make(host, VolumeDevices.open(meta, data, options.readOnly()), options, around);
    }

    /**
     * The second half. The mount is closed if it fails.
     *
     * @param firstTransaction is given its seq before anything can be committed; not called for a mount that only reads
     *     and gets none
     */
    public void join(LongConsumer firstTransaction) throws FsException {
        boolean done = false;
        try {
            MountIdent.call(ident, () -> {
                threadFailures.setEnd(this::threadFailed);
                made.accept(this);
                parts.begin(firstTransaction);
                return this;
            });
            done = true;
        } finally {
            if (!done) {
                giveUp();
            }
        }
    }

    /** Until there is a mount that can be closed, its devices are closed here. */
    private static Mount make(Host host, VolumeDevices devices, MountOptions options, Surroundings around)
            throws FsException {
        boolean done = false;
        try {
            long rid = LivingRid.of(host.random(), devices, around.ledger());
            Mount mount = new Mount(host, devices, rid, options, around);
            done = true;
            return mount;
        } catch (OutOfMemoryError e) {
            throw new FsException(
                    Errno.ENOMEM,
                    "the mount does not fit into the memory of this JVM (" + e.getMessage()
                            + "): choose less data_cache, meta_cache or item_cache, or a larger heap (-Xmx)",
                    e);
        } finally {
            if (!done) {
                devices.close();
            }
        }
    }

    private Mount(Host machine, VolumeDevices devices, long rid, MountOptions options, Surroundings around)
            throws FsException {
        Predicate<InetAddr> isLocalAddress = around.isLocalAddress();
        long fsid = devices.superBlock().fsid();
        this.ident = ident(fsid, rid);
        this.made = around.made();
        Counters counters = new Counters();
        VolumeSecret secret = devices.secret();
        Host watched = machine.watchedBy(threadFailures, ident);
        Host host = secret == null ? watched : SecureHost.over(watched, secret, fsid, counters);
        this.openedNanos = host.clock().nanoTime();
        this.context = new MountContext(
                host, options, counters, new Triggers(), devices, rid, isLocalAddress, around.ledger());
        this.fences = new FenceRequests(
                host.clock(),
                new LocalFencing(
                        host.clock(),
                        devices.meta(),
                        isLocalAddress,
                        new KernelModuleMounts()::lacks,
                        around.fenceView()),
                counters().troubles());
        this.parts = new MountParts(context, fences, new ClientEvents() {
            @Override
            public void evicted(String reason) {
                LOG.log(
                        System.Logger.Level.ERROR,
                        "the cluster has given this mount up, {0}: unmount it and mount it again; what was not synced"
                                + " is lost",
                        reason);
                forceUnmount("the cluster has given this mount up, " + reason);
            }
        });
        this.debug = new MountDebug(
                parts.client,
                parts.membership.server(),
                parts.locks,
                parts.files.weakItems,
                parts.files.quota,
                context.triggers());
        MountGauges.enter(context, parts, fences);
    }

    /**
     * Ends a mount that did not come about. A server that knows it is told so, or it has the whole host fenced; but a
     * worker that waits for an answer would keep the teardown waiting for ever (R37). A successor says nothing: another
     * one may follow.
     */
    private void giveUp() throws FsException {
        if (context.isSuccessor() || (parts.isConnecting() && activity().server() == null)) {
            forceUnmount();
        }
        close(GIVE_UP_NANOS);
    }

    /** POSIX operations on this mount. */
    public LocalVfs vfs() {
        return parts.files.vfs;
    }

    public MountOptions options() {
        return context.options();
    }

    /** Whether no other mount may use the volume as long as this one lives. */
    public boolean exclusive() {
        return context.options().exclusive();
    }

    public Counters counters() {
        return context.counters();
    }

    /** One-shot test switches of spec/engine/triggers-and-counters.md#triggers-and-counters. */
    public Triggers triggers() {
        return context.triggers();
    }

    /** Volume id. */
    public long fsid() {
        return context.fsid();
    }

    /** Random id of this mount. */
    public long rid() {
        return context.rid();
    }

    /** {@code f.FFFFFF.r.RRRRRR}: how log lines and the runtime directory name this mount. */
    public String ident() {
        return ident;
    }

    /** The same of any mount. */
    public static String ident(long fsid, long rid) {
        return String.format(Locale.ROOT, "f.%06x.r.%06x", fsid >>> 40, rid >>> 40);
    }

    /** 1 or 2. */
    public long formatVersion() {
        return context.volume().formatVersion();
    }

    public BlockDevice metaDevice() {
        return context.devices().meta();
    }

    public BlockDevice dataDevice() {
        return context.devices().data();
    }

    /** What the quorum agent of this member does; null for a client. */
    public @Nullable QuorumStatus quorumStatus() {
        return parts.membership.status();
    }

    /**
     * Why this member takes no part in elections any more, until it is mounted again; null while it does, and of a
     * client.
     */
    public @Nullable FsException quorumFailure() {
        return parts.membership.failure();
    }

    /** Whether its devices hang or fail. Waits for nothing. */
    public DeviceStalls deviceStalls() {
        return parts.storage.health.stalls();
    }

    /** Its inside, for people who debug it. */
    public MountDebug debug() {
        return debug;
    }

    /** What it does now. */
    public MountActivity activity() {
        long now = context.host().clock().nanoTime();
        InetAddr server = parts.client.connections().stream()
                .filter(ConnectionStatus::greeted)
                .map(ConnectionStatus::peer)
                .findFirst()
                .orElse(null);
        return new MountActivity(
                now - openedNanos, now - parts.transactions.lastCommitNanos(), parts.locks.heldLocks(), server);
    }

    /**
     * How its volume is. Reads the metadata device, and asks no leader.
     *
     * @throws FsException if the device fails
     */
    public VolumeFigures volumeFigures() throws FsException {
        return VolumeFigures.read(parts.storage.superBlock, parts.storage.trees);
    }

    /** All mounts of the volume, on all hosts. Reads the metadata device, and waits for no other mount. */
    public List<ClusterMember> clusterMembers() throws FsException {
        return ClusterMember.read(
                parts.storage,
                new LeaderFinder(parts.storage.quorumBlocks, context.volume().quorumConfig()));
    }

    /** Which cluster locks mounts have and want; empty while this mount does not lead, since only the leader knows. */
    public Map<Long, LockCounts> lockCounts() {
        Server server = parts.membership.server();
        return server == null ? Map.of() : server.lockCounts();
    }

    /**
     * {@code COUNT RID NAME} of the cluster locks that were taken from mounts lately, the most travelled first; none
     * while this mount does not lead.
     */
    public List<String> lockMoves() {
        Server server = parts.membership.server();
        return server == null ? List.of() : server.lockMoveLines();
    }

    /** The mounts for which others wait, the oldest first; none while this mount does not lead. Waits for nothing. */
    public List<HoldUp> holdUps() {
        Server server = parts.membership.server();
        return server == null ? List.of() : server.holdUps();
    }

    /** The mounts that do not answer this one, if it leads, and hold nobody up yet. Waits for nothing. */
    public List<HoldUp> silentMounts() {
        Server server = parts.membership.server();
        return server == null ? List.of() : server.silentMounts();
    }

    /** Returns the other members that ask for votes although the cluster has a leader. */
    public List<DeafMembers.Member> deafMembers() {
        return parts.membership.deafMembers();
    }

    /** Whether this member of the quorum gets no heartbeats, and does not lead. */
    public boolean missesHeartbeats() {
        return parts.membership.isLeaderless();
    }

    /**
     * Asks the leader why mounts wait.
     *
     * @throws FsException ETIMEDOUT after two seconds; EOPNOTSUPP or EINVAL if the leader is a mount of the kernel
     *     module
     */
    public LeaderReport leaderReport() throws FsException {
        return parts.client.serverActivity(LeaderReport::of);
    }

    /** Requests to fence other mounts, while this one leads. */
    public FenceRequests fences() {
        return fences;
    }

    /** The mount's client: volume options, free space and other questions to the leader. */
    public ServerClient client() {
        return parts.client;
    }

    /** Pause between this mount's searches for srch files to compact. */
    public int srchCompactDelayMs() {
        return parts.srchWorker.delayMs();
    }

    /** @throws FsException EINVAL outside of 1000..60000 */
    public void setSrchCompactDelayMs(int delayMs) throws FsException {
        if (delayMs < SrchCompactWorker.MIN_DELAY_MS || delayMs > SrchCompactWorker.MAX_DELAY_MS) {
            throw new FsException(
                    Errno.EINVAL,
                    "invalid compact_delay_ms value " + delayMs + ", must be between " + SrchCompactWorker.MIN_DELAY_MS
                            + " and " + SrchCompactWorker.MAX_DELAY_MS);
        }
        parts.srchWorker.setDelayMs(delayMs);
    }

    /** Changes an option that may change; what depends on it follows at once. */
    public void setOption(MountOption option, String value) throws FsException {
        context.options().set(option, value);
        switch (option) {
            case LOCK_IDLE_COUNT -> parts.locks.setIdleCount(context.options().getInt(option));
            case ORPHAN_SCAN_DELAY_MS -> parts.files.fileSystem.orphanScan().delayChanged();
            default -> {
                // read at each use
            }
        }
    }

    /**
     * Names the networks whose hosts this mount serves while it leads, and whose votes count for it, as the mount
     * option networks. Mounts that are connected stay so.
     *
     * @throws FsException EINVAL if it is no list of networks, or leaves out a member of the quorum; the old ones stay
     */
    public void setNetworks(String text) throws FsException {
        Networks networks = Networks.parse(text);
        parts.membership.check(networks);
        context.options().setNetworks(networks);
    }

    /**
     * Stops all I/O at once and loses what was not committed; callers get ENOLINK. The cluster will fence this mount.
     * {@link #close} must still be called.
     */
    public void forceUnmount() {
        forceUnmount("it was unmounted by force");
    }

    private void forceUnmount(String reason) {
        boolean already = forced;
        forced = true;
        if (!already) {
            counters().troubles().report(Trouble.FORCED_DOWN, reason);
        }
        parts.forceUnmount();
        if (!already) {
            MountIdent.run(
                    ident,
                    () -> LOG.log(
                            System.Logger.Level.WARNING, "forcing unmount, can return errors and lose unsynced data"));
            whenForced.run();
        }
    }

    /**
     * Forces the mount down because something that used it failed in a way that nobody expects, in the midst of a
     * change: what is half changed must not be committed, and other mounts must not wait for locks that nobody gives
     * back.
     */
    public void failAfter(Throwable failure) {
        threadFailures.uncaughtException(Thread.currentThread(), failure);
    }

    /** A thread of this mount ended with an exception: without it the mount would only seem to work. */
    private void threadFailed(Thread thread, Throwable failure) {
        whenFailed.accept(failure);
        forceUnmount("its thread " + thread.getName() + " failed: " + Reason.of(failure));
        LOG.log(
                System.Logger.Level.ERROR,
                "thread {0} failed: {1}; unmount and mount again",
                thread.getName(),
                Reason.of(failure));
    }

    /**
     * What is done besides when this mount is forced down, whoever does that, and at once if it has happened already.
     * It may be done twice, and must not wait for the end of the mount. For callers that keep what they have read
     * without asking again.
     */
    public void whenForced(Runnable action) {
        whenForced = action;
        if (forced) {
            action.run();
        }
    }

    /** What is done first after an unexpected failure, before the mount is forced down. It may end the process. */
    public void whenFailed(Consumer<Throwable> action) {
        whenFailed = action;
    }

    /** Whether {@link #forceUnmount} was called or the cluster has given this mount up. */
    public boolean isForced() {
        return forced;
    }

    /**
     * Commits everything, leaves the cluster, and closes the devices, in the order of
     * spec/cluster/mounting.md#order-of-unmounting. Waits for a leader, and as a member of the last majority for the
     * others (spec/cluster/farewell.md#farewell). Nobody may use the mount any more. Does nothing the second time.
     */
    @Override
    public void close() throws FsException {
        MountIdent.call(ident, () -> {
            leave();
            return this;
        });
    }

    /**
     * As {@link #close()}, but forces the mount down when that takes longer: what was not committed by then is lost,
     * and the cluster fences the mount, as after the death of its process.
     */
    public void close(long limitNanos) throws FsException {
        HostTimer limit = context.host().clock().schedule("mount-close-limit", limitNanos, this::forceUnmount);
        try {
            close();
        } finally {
            limit.cancel();
        }
    }

    /**
     * What {@link #open} waits for, if it is something that others have to see to, and what helps: a phrase for people,
     * else empty. To be asked of the mount that is given away before it joins the cluster.
     */
    public String openWaitsFor() {
        return parts.beginWaitsFor();
    }

    /**
     * Why this mount has had no leader for some seconds, and what helps: a phrase for people; empty while it has one.
     */
    public String missingLeader() {
        return parts.client.missingLeader();
    }

    /**
     * What {@link #close} waits for, if it is something that others have to see to, and what helps: a phrase for
     * people, else empty.
     */
    public String closeWaitsFor() {
        return parts.departure.reason();
    }

    private void leave() throws FsException {
        closing.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            parts.leave(() -> forced);
        } finally {
            closing.unlock();
        }
    }

    @Override
    public String toString() {
        return "mount " + ident;
    }
}
