package org.scoutfs.server;

import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.Key;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.net.ConnectionStatus;
import org.scoutfs.net.ServerNetwork;
import org.scoutfs.quorum.FenceHook;
import org.scoutfs.quorum.ServerControl;

/**
 * The server of a mount that is a quorum member; it runs while the mount leads
 * (spec/cluster/server-life.md#the-life-of-a-server). The quorum agent starts and stops it through
 * {@link ServerControl}; it also stops by itself when it cannot go on, and the agent then sees it DOWN.
 *
 * <p>Each start has a thread of its own, which starts everything, waits to be stopped, and stops everything. Any thread
 * may call.
 */
public final class Server implements ServerControl {
    private static final System.Logger LOG = System.getLogger(Server.class.getName());

    private final ServerConfig config;
    private final @Nullable DataStamps stamps;
    private volatile boolean joining = true;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private State state = State.DOWN;
    private StopSignal stop;
    private @Nullable ServerRun run;

    /** Runs that failed, while they started or later. */
    private int failures;

    private @Nullable FsException failure;
    private @Nullable ServerRun lastFailed;

    /** @param stamps belong to the mount; null if the server gives no proof of its data device */
    public Server(ServerConfig config, @Nullable DataStamps stamps) {
        this.config = config;
        this.stamps = stamps;
        this.stop = new StopSignal(config.host().clock());
    }

    @Override
    public void start(long term) {
        StopSignal signal = new StopSignal(config.host().clock());
        lock.lock();
        try {
            if (state != State.DOWN) {
                throw new IllegalStateException("server is " + state);
            }
            stop = signal;
            setState(State.STARTING);
        } finally {
            lock.unlock();
        }
        config.host().threads().virtual("scoutfs-server", () -> life(term, signal));
    }

    @Override
    public void stop() {
        lock.lock();
        try {
            if (state == State.STARTING || state == State.UP) {
                setState(State.STOPPING);
                stop.set();
            }
        } finally {
            lock.unlock();
        }
        config.fences().wake();
    }

    @Override
    public State state() {
        lock.lock();
        try {
            return state;
        } finally {
            lock.unlock();
        }
    }

    /** Returns when the server is not STARTING any more; its state then. */
    public State awaitStarted() {
        return await(State.STARTING);
    }

    /** Returns when the server is DOWN. Somebody has called {@link #stop}, or it stops by itself. */
    public void awaitDown() {
        lock.lock();
        try {
            while (state != State.DOWN) {
                changed.awaitUninterruptibly();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Where it listens; null while it does not. */
    public @Nullable InetAddr address() {
        ServerRun running = running();
        return running == null ? null : running.network().address();
    }

    /** Lines of the debug file {@code server_locks}; none while it does not run. */
    public List<String> lockLines() {
        ServerRun running = running();
        return running == null ? List.of() : running.services().locks().debugLines();
    }

    /** The mount from which the cluster lock of the range that starts here was taken last; 0 if that is not known. */
    public long lastHolder(Key start) {
        ServerRun running = running();
        return running == null ? 0 : running.moves().lastHolder(start);
    }

    /** Whether it runs, and no mount but its own has greeted it. */
    public boolean hasOneMount() {
        ServerRun running = running();
        return running != null && running.greetedMounts() == 1;
    }

    /** The cluster locks of all mounts; none while it does not run. */
    public Map<Long, LockCounts> lockCounts() {
        ServerRun running = running();
        return running == null ? Map.of() : running.services().locks().counts();
    }

    /** Lines of the file {@code lock_moves}: {@code COUNT RID NAME}; none while it does not run. */
    public List<String> lockMoveLines() {
        ServerRun running = running();
        return running == null ? List.of() : running.moves().lines();
    }

    /** The mounts for which others wait, the longest first; none while it does not run. Waits for nothing. */
    public List<HoldUp> holdUps() {
        ServerRun running = running();
        return running == null ? List.of() : running.watchdog().holdUps();
    }

    /** The mounts that do not answer, and hold nobody up yet. As {@link #holdUps}. */
    public List<HoldUp> silentMounts() {
        ServerRun running = running();
        return running == null ? List.of() : running.watchdog().silent();
    }

    @Override
    public OwnMount ownMount() {
        ServerRun running = running();
        return running == null ? OwnMount.HARMLESS : running.watchdog().ownMount();
    }

    @Override
    public boolean hasMajority() {
        ServerRun running = running();
        return running != null && running.hasMajority();
    }

    @Override
    public boolean hasPlainMajority() {
        ServerRun running = running();
        return running != null && running.watchdog().hasPlainMajority();
    }

    @Override
    public boolean isWithoutModule() {
        ServerRun running = running();
        return running != null && running.watchdog().isWithoutModule();
    }

    /** Whether it leads, and a mount has greeted it and was not given up since. */
    public boolean serves(long rid) {
        ServerRun running = running();
        return running != null && state() == State.UP && running.network().find(rid) != null;
    }

    /**
     * COMMIT_LOG_TREES of the mount that this server is a part of, without messages and on the caller's thread.
     *
     * @return as the answer to the message
     * @throws FsException also ENOLINK if it does not lead any more; the commit may have happened
     */
    public @Nullable LogTrees commitLogTrees(long rid, LogTrees trees) throws FsException {
        ServerRun running = running();
        if (running == null) {
            throw new FsException(Errno.ENOLINK, "the server has stopped");
        }
        return running.services().logTrees().commit(rid, trees);
    }

    /** What the other mounts say of the data device of this server's mount, which is joining. Waits for nothing. */
    public DataVerdict judgeDataDevice() {
        ServerRun running = running();
        return running == null || state() != State.UP
                ? new DataVerdict.Later()
                : running.services().dataWitnesses().judgeOwnMount();
    }

    /** This server's mount has joined, so mounts that come later are judged by its data device. */
    public void passedDataProof() {
        joining = false;
    }

    boolean isJoining() {
        return joining;
    }

    @Nullable
    DataStamps stamps() {
        return stamps;
    }

    /** Its connections; none while it does not run. */
    public List<ConnectionStatus> connections() {
        ServerRun running = running();
        return running == null ? List.of() : running.network().connections();
    }

    /** Lines of the debug file {@code server_lock_stats}, without newlines; none while it does not run. */
    public List<String> lockStatLines() {
        ServerRun running = running();
        return running == null ? List.of() : running.services().locks().statLines();
    }

    /** Lines of the debug file {@code messages} about its clients; none while it does not run. */
    public List<String> messageLines() {
        ServerRun running = running();
        return running == null ? List.of() : running.network().messageLines();
    }

    /**
     * Why it failed last, if it has {@code times} times or more since it was made, while it started or later. For who
     * has not been served yet: a server that starts and stops at the first request is none.
     */
    public @Nullable FsException failure(int times) {
        lock.lock();
        try {
            return failures >= times ? failure : null;
        } finally {
            lock.unlock();
        }
    }

    /** The run of now; null while there is none. */
    @Nullable
    ServerRun running() {
        lock.lock();
        try {
            return run;
        } finally {
            lock.unlock();
        }
    }

    /** The run cannot go on: the server stops, and the mount may be elected again. */
    void fail(ServerRun failed, FsException error) {
        lock.lock();
        try {
            if (run == failed && state != State.STOPPING) {
                if (lastFailed != failed) {
                    lastFailed = failed;
                    failures++;
                    failure = error;
                }
                LOG.log(
                        System.Logger.Level.ERROR,
                        "{0}; the server stops, and the quorum elects another one",
                        error.getMessage());
            }
        } finally {
            lock.unlock();
        }
        stop();
    }

    private void life(long term, StopSignal signal) {
        LOG.log(System.Logger.Level.INFO, "server starting at {0}", config.address());
        try {
            ServerRun started = startRun(term, signal);
            signal.await();
            LOG.log(System.Logger.Level.INFO, "server shutting down at {0}", config.address());
            started.close();
        } catch (FsException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "{0}; the server could not start, and the quorum elects again",
                    e.getMessage());
            lock.lock();
            try {
                // Asked to stop while it started is no failure.
                if (state == State.STARTING) {
                    failures++;
                    failure = e;
                }
            } finally {
                lock.unlock();
            }
        } finally {
            config.fences().close();
            LOG.log(System.Logger.Level.INFO, "server stopped at {0}", config.address());
            lock.lock();
            try {
                run = null;
                setState(State.DOWN);
            } finally {
                lock.unlock();
            }
        }
    }

    private ServerRun startRun(long term, StopSignal signal) throws FsException {
        Fencing fencing = new Fencing(signal);
        config.fences().open(fencing::answered);
        config.earlierLeaders().fence(term, fencing);
        signal.check();
        ServerNetwork network = ServerNetwork.bind(
                config.host(),
                config.volume(),
                config.address(),
                config.options().keepaliveMs().getAsInt(),
                config.counters(),
                config.options().serves());
        ServerRun starting;
        try {
            starting = new ServerRun(config, this, term, signal, network, readSuper());
        } catch (FsException | RuntimeException | Error e) {
            network.close();
            throw e;
        }
        try {
            publish(starting, signal);
            fencing.run = starting;
            starting.start();
            becomeUp(signal);
        } catch (FsException | RuntimeException | Error e) {
            starting.close();
            throw e;
        }
        return starting;
    }

    /** Not before earlier leaders were fenced: one of them could have written until then. */
    private SuperBlock readSuper() throws FsException {
        SuperBlock found = config.superBlock().read();
        if (found.fsid() != config.volume().fsid()
                || found.formatVersion() != config.volume().formatVersion()) {
            throw new FsException(
                    Errno.EINVAL,
                    "the super block is now of volume %016x version %d, the mount's is %016x version %d"
                            .formatted(
                                    found.fsid(),
                                    found.formatVersion(),
                                    config.volume().fsid(),
                                    config.volume().formatVersion()));
        }
        return found;
    }

    private void publish(ServerRun starting, StopSignal signal) throws FsException {
        lock.lock();
        try {
            signal.check();
            run = starting;
        } finally {
            lock.unlock();
        }
    }

    private void becomeUp(StopSignal signal) throws FsException {
        lock.lock();
        try {
            signal.check();
            setState(State.UP);
            LOG.log(System.Logger.Level.INFO, "server ready at {0}", config.address());
        } finally {
            lock.unlock();
        }
    }

    private State await(State over) {
        lock.lock();
        try {
            while (state == over) {
                changed.awaitUninterruptibly();
            }
            return state;
        } finally {
            lock.unlock();
        }
    }

    private void setState(State next) {
        state = next;
        changed.signalAll();
    }

    /** Earlier leaders, before there is a run, and whoever hears of answers. */
    private final class Fencing implements FenceHook {
        private final StopSignal signal;
        private volatile @Nullable ServerRun run;

        Fencing(StopSignal signal) {
            this.signal = signal;
        }

        @Override
        public void request(long rid, InetAddr address) throws FsException {
            signal.check();
            config.fences().add(rid, address, FenceRequest.Reason.QUORUM_BLOCK_LEADER);
        }

        @Override
        public boolean pause(long nanos) throws FsException {
            signal.sleep(nanos);
            return true;
        }

        @Override
        public void awaitAll(long timeoutMs) throws FsException {
            config.fences().awaitAllFenced(timeoutMs, signal);
        }

        void answered() {
            ServerRun running = run;
            if (running != null) {
                running.fenceAnswered();
            }
        }
    }
}
