package org.scoutfs.client;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.LogMergeComplete;
import org.scoutfs.format.LogMergeRequest;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.SrchCompact;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeOptions;
import org.scoutfs.format.wire.ActivityPart;
import org.scoutfs.format.wire.ActivityQuestion;
import org.scoutfs.format.wire.AllocInodes;
import org.scoutfs.format.wire.Command;
import org.scoutfs.format.wire.DataProofRequest;
import org.scoutfs.format.wire.DataStamp;
import org.scoutfs.format.wire.FileGrowth;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.HealthProbe;
import org.scoutfs.format.wire.LockMessage;
import org.scoutfs.format.wire.LockRecover;
import org.scoutfs.format.wire.OpenInoMap;
import org.scoutfs.format.wire.OpenInoMapArgs;
import org.scoutfs.format.wire.Payloads;
import org.scoutfs.format.wire.ResizeDevices;
import org.scoutfs.format.wire.Roots;
import org.scoutfs.format.wire.StatfsReply;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.net.ClientEvents;
import org.scoutfs.net.ClientNetwork;
import org.scoutfs.net.ConnectionStatus;
import org.scoutfs.net.Conversation;
import org.scoutfs.net.MountedClientLookup;
import org.scoutfs.net.Request;
import org.scoutfs.net.Response;
import org.scoutfs.net.ServerLocator;
import org.scoutfs.net.VolumeIdentity;

/**
 * The mount's requests to whichever server leads, and what it does about the server's,
 * spec/cluster/requests.md#requests. Safe for all threads.
 *
 * <p>A request waits as long as it takes, over reconnects and changes of the server; it fails with what the server
 * answered, with ECONNABORTED when the mount is forced down meanwhile, with ENOLINK after that, and with EINTR when
 * whoever wants it is killed ({@link org.scoutfs.host.CallerThread}). An error can come for a change that takes effect
 * nevertheless.
 */
public final class ServerClient
        implements LockService, RootsService, LogTreesService, LogMergeService, SrchCompactService, AutoCloseable {
    private static final long ACTIVITY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LOCK_LIST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long DATA_PROOF_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final HostClock clock;
    private final Counter invalidMessages;
    private final ClientNetwork network;

    private volatile @Nullable LockMessageHandler locks;
    private volatile @Nullable FileLockHandler fileLocks;
    private volatile @Nullable OpenInodeBits openInodes;
    private volatile Function<FileGrowth, long[]> growth = _ -> new long[OpenInoMap.WORDS];
    private volatile @Nullable Supplier<HealthProbe.Answer> health;
    private volatile LongSupplier silenceTimeoutMs = () -> Long.MAX_VALUE;
    private volatile boolean watched;
    private volatile ServerLocator.@Nullable Location leader;
    private volatile Runnable probeWrites = () -> {};
    private volatile Runnable syncLogTrees = () -> {};
    private volatile DeviceFlush metaFlush = () -> {};
    private final ActivityReports activity = new ActivityReports();
    private final ActivityReports lockLists = new ActivityReports();

    /** Which inodes of a group this mount has cached; asked by the server at any time. */
    @FunctionalInterface
    public interface OpenInodeBits {
        /**
         * Does not block.
         *
         * @param group inode number / 1024
         * @return 16 words, bit n of word n/64 for inode group * 1024 + n; the receiver's
         */
        long[] bits(long group);
    }

    /** Returns when all that any host has written to a device is stable. */
    @FunctionalInterface
    public interface DeviceFlush {
        void run() throws FsException;
    }

    /**
     * @param rid of the mount, neither 0 nor all ones
     * @param quorumMember whether the mount has a quorum slot
     * @param keepaliveMs mount option tcp_keepalive_timeout_ms, above 3000
     * @param mountedClient tells during the farewell whether the cluster has let the mount go; see
     *     {@link MountedClientItem}
     */
    public ServerClient(
            Host host,
            VolumeIdentity volume,
            long rid,
            boolean quorumMember,
            long keepaliveMs,
            ServerLocator locator,
            MountedClientLookup mountedClient,
            ClientEvents events,
            Counters counters) {
        this.clock = host.clock();
        this.invalidMessages = counters.get("net_recv_invalid_message");
        this.network = new ClientNetwork(
                host,
                volume,
                rid,
                quorumMember,
                keepaliveMs,
                locator,
                mountedClient,
                Map.of(
                        Command.SYNC_LOG_TREES,
                        this::sync,
                        Command.LOCK,
                        this::invalidate,
                        Command.LOCK_RECOVER,
                        this::recover,
                        Command.OPEN_INO_MAP,
                        this::openMap,
                        Command.FILE_GROWTH,
                        this::grown,
                        Command.ACTIVITY,
                        this::report,
                        Command.FILE_LOCK_LIST,
                        this::report,
                        Command.FILE_LOCKS,
                        this::fileLockNotices),
                withFileLocks(events),
                counters);
    }

    private ClientEvents withFileLocks(ClientEvents events) {
        return new ClientEvents() {
            @Override
            public void connected(InetAddr server, long term, boolean newServer) {
                if (newServer) {
                    watched = false;
                }
                FileLockHandler handler = fileLocks;
                if (handler != null) {
                    handler.connected(term, network.serverKnows(Command.FILE_LOCKS));
                }
                leader = new ServerLocator.Location(server, term);
                events.connected(server, term, newServer);
            }

            @Override
            public void disconnected() {
                leader = null;
                events.disconnected();
            }

            @Override
            public void evicted(String reason) {
                events.evicted(reason);
            }
        };
    }

    /** The mount takes part in file locks. Set before {@link #start}. */
    public void setFileLocks(FileLockHandler handler) {
        fileLocks = handler;
        network.announceFileLocks();
    }

    /** The mount will prove its data device to each leader. Set before {@link #start}. */
    public void announceDataProof() {
        network.announceDataProof();
    }

    /** What is done about messages of the lock server. Set before {@link #start}. */
    public void setLocks(LockMessageHandler handler) {
        locks = handler;
    }

    /** What answers questions about open inodes; without it none are open. Set before {@link #start}. */
    public void setOpenInodes(OpenInodeBits bits) {
        openInodes = bits;
    }

    /** Sets what takes the news of {@link #announceGrowth} from other mounts, and makes this mount's answer. */
    public void setGrowthHandler(Function<FileGrowth, long[]> handler) {
        growth = handler;
    }

    /** What answers the server's probes, without waiting. Set before {@link #start}. */
    public void setHealth(Supplier<HealthProbe.Answer> source) {
        health = source;
    }

    /** Sets the mount option fence_silence_timeout_ms, within which a silent connection has to be replaced. */
    public void setSilenceTimeoutMs(LongSupplier option) {
        silenceTimeoutMs = option;
    }

    /** Whether the last server has sent a probe, and so fences mounts whose devices hang. */
    public boolean isWatched() {
        return watched;
    }

    /** Starts a test write to each device, without waiting, when the server asks. Set before {@link #start}. */
    public void setProbeWrites(Runnable startWrites) {
        probeWrites = startWrites;
    }

    /** Starts a commit, without waiting, when the server wants log trees finalized. Set before {@link #start}. */
    public void setSyncLogTrees(Runnable startCommit) {
        syncLogTrees = startCommit;
    }

    /** Sets how {@link #flushForLeader} reaches the metadata device. Set before {@link #start}. */
    public void setMetaFlush(DeviceFlush flush) {
        metaFlush = flush;
    }

    /** What this mount tells others that ask what it does; nothing before. */
    public void setActivity(Supplier<String> text) {
        activity.setSource(text);
    }

    /** What this mount reports to others that ask for its file locks. */
    public void setFileLockList(Supplier<String> text) {
        lockLists.setSource(text);
    }

    /** Keeps notes for a successor, and goes on where those of a predecessor end. Before {@link #start}. */
    public void resume(Conversation conversation) {
        network.resume(conversation);
    }

    /**
     * Returns when the server has finished all that the predecessor had asked for, and has its merge and its compaction
     * back. A server of the kernel module would wait for these as long as the mount lives.
     */
    public void finishInherited(Conversation conversation) throws FsException {
        network.awaitInherited();
        for (Conversation.Note work : conversation.work()) {
            try {
                giveBack(work);
            } catch (FsException e) {
                // ENOENT: the predecessor has given it back, too.
                if (e.errno() != Errno.ENOENT) {
                    throw e;
                }
            }
        }
    }

    private void giveBack(Conversation.Note work) throws FsException {
        if (work.command() == Command.GET_LOG_MERGE) {
            commitLogMerge(LogMergeComplete.failed(
                    Payloads.read(work.payload(), LogMergeRequest.SIZE, LogMergeRequest::read)));
        } else {
            SrchCompact compaction = Payloads.read(work.payload(), SrchCompact.SIZE, SrchCompact::read);
            srchCommitCompact(compaction.withFlags(compaction.flags() | SrchCompact.FLAG_ERROR));
        }
    }

    /** Begins to connect. Once. Requests may be made before; they wait. */
    public void start() {
        network.start();
    }

    // ---- requests

    /**
     * What another mount says that it does; the leader asks it. Waits for two seconds at the most.
     *
     * @throws FsException EOPNOTSUPP if the leader cannot ask, ETIMEDOUT or another one if the mount does not answer
     */
    public String activityOf(long rid) throws FsException {
        return reportOf(rid, Command.ACTIVITY, ACTIVITY_TIMEOUT_NANOS);
    }

    /**
     * The file locks of another mount, within three seconds.
     *
     * @throws FsException EOPNOTSUPP if it or the leader does not know them, another one if it does not answer
     */
    public String fileLocksOf(long rid) throws FsException {
        return reportOf(rid, Command.FILE_LOCK_LIST, LOCK_LIST_TIMEOUT_NANOS);
    }

    private String reportOf(long rid, Command command, long timeoutNanos) throws FsException {
        long end = clock.nanoTime() + timeoutNanos;
        return ActivityReports.fetch(rid, invalidMessages, question -> {
            long left = Math.max(1, end - clock.nanoTime());
            ActivityPart part = ActivityPart.of(network.call(command, question.toBytes(), left));
            if (command == Command.FILE_LOCK_LIST && part.total() == 0) {
                throw new FsException(Errno.EOPNOTSUPP, "mount %016x does not know file locks".formatted(rid));
            }
            return part;
        });
    }

    /**
     * What the server says of itself, within two seconds.
     *
     * @throws FsException EOPNOTSUPP or EINVAL if it cannot say, ETIMEDOUT or another one if it does not answer
     */
    public byte[] serverActivity() throws FsException {
        byte[] question = new ActivityQuestion(0, 0, 0).toBytes();
        return ActivityPart.of(network.call(Command.ACTIVITY, question, ACTIVITY_TIMEOUT_NANOS))
                .bytes();
    }

    /**
     * Asks the leader for a stamp, or reports to it, within five seconds (spec/cluster/data-proof.md#messages).
     *
     * @return null for a report, and if the leader writes no stamp yet
     * @throws FsException EOPNOTSUPP if the leader does not know the request, ENOENT if it only reads its data device,
     *     EIO if it fails to write it or does not answer
     */
    public @Nullable DataStamp dataProof(DataProofRequest request) throws FsException {
        byte[] answer;
        try {
            answer = network.call(
                    Command.DATA_PROOF,
                    Payloads.write(DataProofRequest.SIZE, request::write),
                    DATA_PROOF_TIMEOUT_NANOS);
        } catch (FsException e) {
            if (e.errno() == Errno.EIO || e.errno() == Errno.ETIMEDOUT) {
                throw new FsException(
                        Errno.EIO,
                        "the leader does not write to its data device: "
                                + e.errno().text(),
                        e);
            }
            throw e;
        }
        DataStamp stamp = answer.length == 0 ? null : Payloads.read(answer, DataStamp.SIZE, DataStamp::read);
        if (stamp != null && Long.compareUnsigned(stamp.slot(), VolumeLayout.QUORUM_SLOTS) >= 0) {
            invalidMessages.increment();
            throw new FsException(Errno.EIO, "the leader gave an impossible stamp: " + stamp);
        }
        return stamp;
    }

    /** Reads a report, and throws if it is malformed. */
    @FunctionalInterface
    public interface ReportReader<T> {
        T read(byte[] report) throws FsException;
    }

    /** As {@link #serverActivity()}, and counts a malformed report. */
    public <T> T serverActivity(ReportReader<T> reader) throws FsException {
        byte[] report = serverActivity();
        try {
            return reader.read(report);
        } catch (FsException e) {
            invalidMessages.increment();
            throw e;
        }
    }

    /**
     * Inode numbers that nobody has had, for this mount alone.
     *
     * @param count how many are wished for
     * @return at least one and at most {@code count}
     * @throws FsException ENOSPC when there are none left
     */
    public AllocInodes allocInodes(long count) throws FsException {
        AllocInodes numbers = AllocInodes.of(call(Command.ALLOC_INODES, Payloads.ofU64(count)));
        if (numbers.nr() == 0) {
            throw new FsException(Errno.ENOSPC, "the volume has no inode numbers left");
        }
        if (Long.compareUnsigned(numbers.ino() + (numbers.nr() - 1), numbers.ino()) < 0) {
            throw new FsException(Errno.EINVAL, "the server gave impossible inode numbers: " + numbers);
        }
        return numbers;
    }

    @Override
    public LogTrees getLogTrees() throws FsException {
        byte[] answer;
        try {
            answer = call(Command.GET_LOG_TREES, Payloads.EMPTY);
        } catch (FsException e) {
            if (e.errno() == Errno.ENOSPC) {
                throw new FsException(
                        Errno.ENOSPC,
                        "the metadata device is full: the server has no free blocks for another transaction of this"
                                + " mount; enlarge the device and the volume, or delete files on another mount",
                        e);
            }
            throw e;
        }
        return Payloads.read(answer, LogTrees.SIZE, LogTrees::read);
    }

    @Override
    public @Nullable LogTrees commitLogTrees(LogTrees trees) throws FsException {
        byte[] answer = call(Command.COMMIT_LOG_TREES, Payloads.write(LogTrees.SIZE, trees.wantingNext()::write));
        return answer.length == 0 ? null : Payloads.read(answer, LogTrees.SIZE, LogTrees::read);
    }

    /** A leader of this project that has followed the module since the answer has flushed the device at its start. */
    @Override
    public void flushForLeader() throws FsException {
        if (!network.serverKnows(Command.ACTIVITY)) {
            metaFlush.run();
        }
    }

    @Override
    public Roots getRoots() throws FsException {
        return Roots.of(call(Command.GET_ROOTS, Payloads.EMPTY));
    }

    /** As {@link #getRoots()}; ETIMEDOUT if that takes longer. */
    public Roots getRoots(long limitNanos) throws FsException {
        CallerThread.beforeBlocking();
        return Roots.of(network.call(Command.GET_ROOTS, Payloads.EMPTY, limitNanos));
    }

    /** The greatest seq at or below which no mount has an open transaction. */
    public long getLastSeq() throws FsException {
        return Payloads.u64(call(Command.GET_LAST_SEQ, Payloads.EMPTY));
    }

    public StatfsReply statfs() throws FsException {
        return StatfsReply.of(call(Command.STATFS, Payloads.EMPTY));
    }

    /** As {@link #statfs()}; ETIMEDOUT if that takes longer. */
    public StatfsReply statfs(long limitNanos) throws FsException {
        CallerThread.beforeBlocking();
        return StatfsReply.of(network.call(Command.STATFS, Payloads.EMPTY, limitNanos));
    }

    /**
     * Inodes of a group that other mounts have cached; bits of this mount are not in it.
     *
     * @param group inode number / 1024
     */
    public OpenInoMap openInoMap(long group) throws FsException {
        OpenInoMapArgs args = new OpenInoMapArgs(group, 0);
        OpenInoMap map = OpenInoMap.of(call(Command.OPEN_INO_MAP, args.toBytes()));
        if (map.args().groupNr() != group) {
            throw new FsException(
                    Errno.EIO,
                    "asked for open inodes of group " + group + ", got "
                            + map.args().groupNr());
        }
        return map;
    }

    /**
     * Returns when the kernels of the other mounts know the new size of a file. Under a leader with the kernel module
     * none is told.
     *
     * @return the files of its group that other mounts have open for reading, in the form of {@link OpenInodeBits}
     */
    public long[] announceGrowth(long ino, long sizeBytes) throws FsException {
        byte[] payload = new FileGrowth(ino, 0, sizeBytes).toBytes();
        while (network.serverKnows(Command.FILE_GROWTH)) {
            long term = network.term();
            try {
                return OpenInoMap.of(call(Command.FILE_GROWTH, payload)).bits();
            } catch (FsException e) {
                // Requests that the kernel module does not know are not sent to a new leader by themselves.
                if (e.errno() != Errno.ECONNABORTED || network.term() == term) {
                    throw e;
                }
            }
        }
        return new long[OpenInoMap.WORDS];
    }

    public VolumeOptions getVolumeOptions() throws FsException {
        return Payloads.read(call(Command.GET_VOLOPT, Payloads.EMPTY), VolumeOptions.SIZE, VolumeOptions::read);
    }

    /** Sets the options that are set in {@code options}; EINVAL if one is impossible. Durable on return. */
    public void setVolumeOptions(VolumeOptions options) throws FsException {
        call(Command.SET_VOLOPT, Payloads.write(VolumeOptions.SIZE, options::write));
        flushForLeader();
    }

    /** Clears the options that are set in {@code options}. Durable on return. */
    public void clearVolumeOptions(VolumeOptions options) throws FsException {
        call(Command.CLEAR_VOLOPT, Payloads.write(VolumeOptions.SIZE, options::write));
        flushForLeader();
    }

    /**
     * Makes the volume use more of its devices. Durable on return.
     *
     * @param metaBlocks new total of 64 KiB blocks, 0 to leave it
     * @param dataBlocks new total of 4 KiB blocks, 0 to leave it
     */
    public void resizeDevices(long metaBlocks, long dataBlocks) throws FsException {
        call(Command.RESIZE_DEVICES, new ResizeDevices(metaBlocks, dataBlocks).toBytes());
        flushForLeader();
    }

    @Override
    public @Nullable SrchCompact srchGetCompact() throws FsException {
        SrchCompact work =
                Payloads.read(call(Command.SRCH_GET_COMPACT, Payloads.EMPTY), SrchCompact.SIZE, SrchCompact::read);
        return work.nr() == 0 ? null : work;
    }

    @Override
    public void srchCommitCompact(SrchCompact answer) throws FsException {
        call(Command.SRCH_COMMIT_COMPACT, Payloads.write(SrchCompact.SIZE, answer::write));
    }

    @Override
    public @Nullable LogMergeRequest getLogMerge() throws FsException {
        try {
            byte[] work = call(Command.GET_LOG_MERGE, Payloads.EMPTY);
            return Payloads.read(work, LogMergeRequest.SIZE, LogMergeRequest::read);
        } catch (FsException e) {
            if (e.errno() == Errno.ENOENT) {
                return null;
            }
            throw e;
        }
    }

    @Override
    public void commitLogMerge(LogMergeComplete complete) throws FsException {
        call(Command.COMMIT_LOG_MERGE, Payloads.write(LogMergeComplete.SIZE, complete::write));
    }

    @Override
    public void requestLock(LockMessage request) throws FsException {
        network.send(Command.LOCK, request.toBytes(), response -> lockAnswered(request, response));
    }

    /** As {@link org.scoutfs.net.NoticeQueue.Sender}. */
    public void sendFileLocks(byte[] batch, Runnable answered) throws FsException {
        network.send(Command.FILE_LOCKS, batch, _ -> answered.run());
    }

    // ---- the end

    /**
     * Says farewell and waits without limit until the cluster has let the mount go; the server's requests are answered
     * meanwhile. Returns at once if no server has ever answered or unmount is forced. After it only {@link #close}
     * makes sense.
     */
    public void farewell() {
        network.farewell();
    }

    /** Pending requests fail with ECONNABORTED, later ones with ENOLINK. Does not wait. */
    public void forceUnmount() {
        network.forceUnmount();
    }

    /** Closes the connection for good. Returns when nothing of the server's is being handled any more. */
    @Override
    public void close() {
        network.close();
    }

    /** The server that this mount is connected to; null while there is none. */
    public ServerLocator.@Nullable Location leader() {
        return leader;
    }

    /** The connection, for people to look at. */
    public List<ConnectionStatus> connections() {
        return network.connections();
    }

    /** As {@link ClientNetwork#refusal}. */
    public @Nullable FsException refusal() {
        return network.refusal();
    }

    /** As {@link ClientNetwork#missingLeader}. */
    public String missingLeader() {
        return network.missingLeader();
    }

    /** Unfinished messages to the server: lines of the debug file {@code messages}. */
    public List<String> messageLines() {
        return network.messageLines();
    }

    /** How many requests to the server have no answer yet. */
    public long unanswered() {
        return network.unanswered();
    }

    private byte[] call(Command command, byte[] payload) throws FsException {
        CallerThread.beforeBlocking();
        return network.call(command, payload);
    }

    // ---- the server's requests

    private void sync(Request request) {
        syncLogTrees.run();
        request.reply();
    }

    private void invalidate(Request request) throws FsException {
        LockMessage message = LockMessage.of(request.payload());
        LockMessageHandler handler = locks;
        if (handler == null) {
            request.reply(request.payload());
            return;
        }
        handler.invalidate(message, () -> request.reply(request.payload()));
    }

    private void lockAnswered(LockMessage request, Response response) throws FsException {
        LockMessageHandler handler = locks;
        if (handler == null) {
            return;
        }
        Errno error = response.error();
        if (error != null) {
            handler.requestFailed(request, new FsException(error, "the lock server cannot be asked: " + error.text()));
            return;
        }
        LockMessage grant = LockMessage.of(response.payload());
        if (!grant.key().equals(request.key())) {
            throw new FsException(Errno.EIO, "asked for lock " + request + ", got " + grant);
        }
        handler.granted(grant);
    }

    private void recover(Request request) {
        LockMessageHandler handler = locks;
        List<LockMessage> entries =
                handler == null ? List.of() : handler.recover(Payloads.key(request.payload()), LockRecover.MAX_LOCKS);
        request.reply(new LockRecover(entries).toBytes());
    }

    private void fileLockNotices(Request request) throws FsException {
        FileLockHandler handler = fileLocks;
        if (handler != null) {
            handler.receive(FileLockBatch.of(request.payload()));
        }
        request.reply();
    }

    private void report(Request request) throws FsException {
        ActivityReports reports = request.command() == Command.ACTIVITY ? activity : lockLists;
        request.reply(reports.answer(ActivityQuestion.of(request.payload())).toBytes());
    }

    private void grown(Request request) {
        FileGrowth news = FileGrowth.of(request.payload());
        request.reply(new OpenInoMap(news.args(), growth.apply(news)).toBytes());
    }

    private void openMap(Request request) {
        OpenInoMapArgs args = OpenInoMapArgs.of(request.payload());
        Supplier<HealthProbe.Answer> source = health;
        if (source != null && HealthProbe.isProbe(args)) {
            watched = true;
            if (!args.equals(HealthProbe.SINGLE)) {
                request.expectMore(silenceTimeoutMs.getAsLong());
            }
            if (args.equals(HealthProbe.WRITE_TEST)) {
                probeWrites.run();
            }
            request.reply(new OpenInoMap(args, source.get().toWords()).toBytes());
            return;
        }
        OpenInodeBits bits = openInodes;
        long[] words = bits == null ? new long[OpenInoMap.WORDS] : bits.bits(args.groupNr());
        request.reply(new OpenInoMap(args, words).toBytes());
    }
}
