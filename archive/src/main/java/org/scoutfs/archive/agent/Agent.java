package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.space.CopiesUpgrade;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * The archive agent, {@code scoutfs archive run}. It works on one mount until it is stopped. If the mount's daemon
 * ends, the agent waits for the mount to come back. One thread calls {@link #run}; any thread may call {@link #stop}.
 */
public final class Agent {
    private static final long RETURN_MS = 1000;
    private static final long NO_STORE_MS = 5000;
    private static final long SETTINGS_MS = 2000;
    private static final long CLOSE_MS = 180_000;

    private final AgentStores stores;
    private final AgentOptions options;
    private final Host host;
    private final AgentLog log;
    private final Opener opener;
    private final Devices.Factory devices;
    private final StopSignal signal;

    /**
     * Whether the first session has begun. Before that, a failure ends the agent; afterwards, the agent waits and
     * retries.
     */
    private boolean begun;

    private String reported = "";

    /** The rules that acted when the agent last looked; empty if there were none, and null before that. */
    private volatile @Nullable String rules;

    /** Opens the volume that is mounted at a path. */
    @FunctionalInterface
    public interface Opener {
        Volume open(String path) throws FsException;

        /**
         * Checks that the agent may archive the volume into the given stores.
         *
         * @throws FsException if it must not
         */
        default void check(Volume volume, List<ArchiveStore> targets) throws FsException {}

        /** Whether a service waits for stores that it cannot use at its start, instead of ending. */
        default boolean waitsForStores(Volume volume) throws FsException {
            return false;
        }
    }

    /** How a session has ended. */
    enum End {
        COMPLETE,
        INCOMPLETE,
        /** The session has ended so that a new one can start at once on the same mount. */
        RENEWED
    }

    /**
     * Creates an agent.
     *
     * @param host supplies all threads, time and randomness, so that a run on a simulated host is exactly repeatable
     */
    public Agent(
            StoreOpener.Places places,
            AgentOptions options,
            Host host,
            AgentLog log,
            Opener opener,
            Devices.Factory devices) {
        this.stores = new AgentStores(places, devices, host);
        this.options = options;
        this.host = host;
        this.log = log;
        this.opener = opener;
        this.devices = devices;
        this.signal = new StopSignal(host.clock());
    }

    /**
     * Asks the agent to stop. Running work ends at the next part of a file, and {@link #run} then adds a last state to
     * the catalog.
     */
    public void stop() {
        signal.stop();
    }

    /**
     * Runs the agent until {@link #stop} is called or, with {@code --once}, until all work is done.
     *
     * @return whether all work was done
     * @throws FsException if the volume or all its stores cannot be opened at the start, or if the work cannot start
     *     although the mount is alive
     * @throws IOException if a thread of the agent has died or, with {@code --once}, if a store is down
     */
    public boolean run() throws FsException, IOException, InterruptedException {
        boolean complete = work(opener.open(options.path()));
        while (!signal.isStopped() && options.isService()) {
            log.problem(
                    "the mount at " + options.path() + " has ended; waiting until the volume is mounted there again");
            Volume again = waitForRemount();
            if (again != null) {
                log.info("the mount at " + options.path() + " is back as " + again.ident());
                complete = work(again);
            }
        }
        return complete;
    }

    private @Nullable Volume waitForRemount() throws InterruptedException {
        while (true) {
            signal.pause(RETURN_MS, signal::isStopped);
            if (signal.isStopped()) {
                return null;
            }
            try {
                return opener.open(options.path());
            } catch (FsException e) {
                // The volume is not mounted again yet, so keep polling.
            }
        }
    }

    private boolean work(Volume volume) throws FsException, IOException, InterruptedException {
        try (Closing _ = () -> close(volume);
                MailboxThread asked = new MailboxThread(host, signal::isStopped)) {
            End end;
            boolean last;
            do {
                // A stop between two sessions is followed by one more, which only writes the last states.
                last = signal.isStopped();
                end = session(volume, asked);
                // An agent without a store has no state to write, and another attempt to open one may hang.
                last |= signal.isStopped() && !reported.isEmpty();
            } while (end == End.RENEWED && !last);
            return end != End.INCOMPLETE;
        }
    }

    @FunctionalInterface
    private interface Closing extends AutoCloseable {
        @Override
        void close() throws FsException;
    }

    /** A single run fails if its work cannot be synced. A service outlives its mount, and does lost work again. */
    private void close(Volume volume) throws FsException {
        try {
            volume.close();
        } catch (FsException e) {
            if (!options.isService()) {
                throw e;
            }
        }
    }

    private End session(Volume volume, MailboxThread asked) throws FsException, IOException, InterruptedException {
        StoreSet set;
        try {
            set = stores.open(volume, options);
            if (!begun || !set.all().isEmpty() || set.missing().isEmpty()) {
                check(volume, set);
            }
        } catch (FsException | IOException e) {
            if (options.isService() && !volume.isAlive()) {
                return End.INCOMPLETE;
            }
            if (!begun && !(options.isService() && opener.waitsForStores(volume))) {
                throw e;
            }
            return awaitStores(e);
        }
        SessionThreads threads = new SessionThreads(host, volume, log, signal);
        try {
            End end = set.all().isEmpty() ? awaitMissing(volume, set, threads) : session(volume, set, threads, asked);
            if (!options.isService()) {
                set.requireAll();
            }
            return end;
        } finally {
            close(set, threads);
        }
    }

    /**
     * Closes the stores. If a new session follows at once, this first waits in the background for threads that still
     * run, because they need their store to unlock it.
     */
    private void close(StoreSet set, SessionThreads threads) throws InterruptedException {
        if (!threads.isRenewed() || threads.join(0)) {
            set.close();
            return;
        }
        host.threads().platform("archive-close", () -> {
            try (set) {
                threads.join(CLOSE_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void check(Volume volume, StoreSet set) throws FsException {
        if (options.dryRun()) {
            set.requireAll();
        }
        set.requireAny(remark -> {
            if (options.isService() && !set.all().isEmpty()) {
                log.problem(remark + "; the files that need it are not released until it is back");
            }
        });
        if (set.all().isEmpty()) {
            throw StoreSet.noStore(options.path());
        }
        opener.check(volume, options.stageOnly() ? List.of() : set.targets(volume));
    }

    /** Waits until a store can be opened again. Meanwhile the roster says what this host lacks. */
    private End awaitMissing(Volume volume, StoreSet set, SessionThreads threads)
            throws IOException, InterruptedException {
        report(set.missing().getLast().failure());
        RosterWork roster =
                new RosterWork(new ArchiveContext(volume, set, log), List.of(), false, false, options, threads);
        roster.start(List.of(settingsChore(volume, set, threads)), _ -> List.of());
        try {
            stores.awaitMissing(set, threads);
            threads.pause(Long.MAX_VALUE);
            threads.requireAlive();
            return threads.isOrderly() ? End.RENEWED : End.INCOMPLETE;
        } finally {
            threads.close();
            roster.close();
        }
    }

    private void report(Exception noStore) {
        String advice = Advice.of(noStore);
        String reason = SessionThreads.reason(noStore) + (advice.isEmpty() ? "" : "; " + advice);
        if (!reason.equals(reported)) {
            reported = reason;
            log.problem("the agent has no store to work with, will try again: " + reported);
        }
    }

    private End awaitStores(Exception why) throws InterruptedException {
        report(why);
        signal.pause(NO_STORE_MS, signal::isStopped);
        return End.RENEWED;
    }

    private End session(Volume volume, StoreSet set, SessionThreads threads, MailboxThread asked)
            throws FsException, IOException, InterruptedException {
        Pressure pressure = new Pressure(
                host.clock(), () -> ReleasePolicy.of(set.settings()).highPercent());
        ArchiveContext context = new ArchiveContext(volume, set, log, threads::isEnding, pressure);
        try {
            CopiesUpgrade.run(context, options.dryRun());
        } catch (FsException e) {
            log.problem("cannot bring the setting min-copies up to date: " + Failures.reason(e));
        }
        try (AgentSession session = new AgentSession(context, devices, options, threads)) {
            begun = true;
            reported = "";
            followRules(volume);
            if (options.isService()) {
                stores.awaitMissing(set, threads);
            }
            boolean complete = session.run(asked, settingsChore(volume, set, threads));
            return threads.isRenewed() ? End.RENEWED : complete ? End.COMPLETE : End.INCOMPLETE;
        } catch (FsException e) {
            if (options.isService() && !volume.isAlive()) {
                return End.INCOMPLETE;
            }
            if (options.isService() && !signal.isStopped()) {
                throw e;
            }
            log.problem(Failures.reason(e));
            return End.INCOMPLETE;
        } catch (IOException e) {
            threads.requireAlive();
            if (!begun || !options.isService()) {
                throw e;
            }
            return awaitStores(e);
        }
    }

    private Chore settingsChore(Volume volume, StoreSet set, SessionThreads threads) {
        return threads.chore("cannot read the archive settings of the volume", () -> {
            ArchiveSettings latest = ArchiveSettings.read(volume);
            if (!latest.values().equals(set.settings().values())) {
                log.info("the archive settings of the volume have changed; the agent now uses the new ones");
            }
            set.apply(latest);
            threads.wake();
            if (stores.needNewSession(latest)) {
                log.info("the stores of the volume have changed; the agent now uses the new ones");
                threads.renew();
            }
            followRules(volume);
            return SETTINGS_MS;
        });
    }

    private void followRules(Volume volume) throws FsException {
        if (options.dryRun()) {
            return;
        }
        try {
            String latest = Objects.requireNonNullElse(StoredRules.keep(volume), "");
            if (rules != null && !latest.equals(rules)) {
                log.info("the rules of the volume, or their stores, have changed; 'scoutfs archive rules' prints them");
            }
            rules = latest;
        } catch (FsException e) {
            // Files must be recalled and released even if the volume takes no attribute now.
            if (e.errno() != Errno.ENOSPC && e.errno() != Errno.EROFS) {
                throw e;
            }
        }
    }
}
