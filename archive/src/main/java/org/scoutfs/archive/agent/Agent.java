package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.space.Pressure;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * {@code scoutfs archive run}: works on one mount until it is stopped, and waits for the mount to come back when its
 * daemon has ended. {@link #run} by one thread, {@link #stop} by any.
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

    /** Whether a session has begun. Before that a failure ends the agent, and afterwards it is waited out. */
    private boolean begun;

    private String reported = "";

    /** Opens the volume of a path. */
    @FunctionalInterface
    public interface Opener {
        Volume open(String path) throws FsException;

        /** @throws FsException if the agent must not archive this volume into these stores */
        default void check(Volume volume, List<ArchiveStore> targets) throws FsException {}
    }

    /** How a session has ended. */
    enum End {
        COMPLETE,
        INCOMPLETE,
        /** The next session follows at once, on the same mount. */
        RENEWED
    }

    /** @param host gives all threads, time and randomness: on a simulated one the agent repeats exactly */
    public Agent(
            AgentStores stores, AgentOptions options, Host host, AgentLog log, Opener opener, Devices.Factory devices) {
        this.stores = stores;
        this.options = options;
        this.host = host;
        this.log = log;
        this.opener = opener;
        this.devices = devices;
        this.signal = new StopSignal(host.clock());
    }

    /** Ends what runs at the next part of a file. {@link #run} then adds a last state to the catalog. */
    public void stop() {
        signal.stop();
    }

    /**
     * Works until {@link #stop}, or with the option once until all is done.
     *
     * @return whether all was done
     * @throws FsException if the volume or all its stores cannot be opened at the beginning, if a named store is that
     *     of another volume, or if the work cannot start on a mount that is alive
     * @throws IOException if one of its threads has died, or with the option once if a store is down
     */
    public boolean run() throws FsException, IOException, InterruptedException {
        boolean complete = work(opener.open(options.path()));
        while (!signal.isStopped() && options.isService()) {
            log.problem(
                    "the mount at " + options.path() + " has ended; waiting until the volume is mounted there again");
            Volume again = waitForReturn();
            if (again != null) {
                log.info("the mount at " + options.path() + " is back as " + again.ident());
                complete = work(again);
            }
        }
        return complete;
    }

    private @Nullable Volume waitForReturn() throws InterruptedException {
        while (true) {
            signal.pause(RETURN_MS, signal::isStopped);
            if (signal.isStopped()) {
                return null;
            }
            try {
                return opener.open(options.path());
            } catch (FsException e) {
                // It is not there yet.
            }
        }
    }

    private boolean work(Volume volume) throws FsException, IOException, InterruptedException {
        try (volume;
                MailboxThread asked = new MailboxThread(host, signal::isStopped)) {
            End end;
            do {
                end = session(volume, asked);
            } while (end == End.RENEWED && !signal.isStopped());
            return end != End.INCOMPLETE;
        }
    }

    private End session(Volume volume, MailboxThread asked) throws FsException, IOException, InterruptedException {
        StoreSet set;
        try {
            set = open(volume);
        } catch (FsException | IOException e) {
            if (options.isService() && !volume.isAlive()) {
                return End.INCOMPLETE;
            }
            if (!begun) {
                throw e;
            }
            return awaitStores(e);
        }
        SessionThreads threads = new SessionThreads(host, volume, log, signal);
        try {
            End end = session(volume, set, threads, asked);
            if (!options.isService()) {
                set.requireAll();
            }
            return end;
        } finally {
            close(set, threads);
        }
    }

    /** A thread that was left behind still needs its store to give the lock up. */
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

    private StoreSet open(Volume volume) throws FsException, IOException {
        StoreSet set = stores.open(volume, options, devices, host, log);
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
        return set;
    }

    private End awaitStores(Exception why) throws InterruptedException {
        if (!SessionThreads.reason(why).equals(reported)) {
            reported = SessionThreads.reason(why);
            log.problem("the agent has no store to work with, will try again: " + reported);
        }
        signal.pause(NO_STORE_MS, signal::isStopped);
        return End.RENEWED;
    }

    private End session(Volume volume, StoreSet set, SessionThreads threads, MailboxThread asked)
            throws FsException, IOException, InterruptedException {
        Pressure pressure =
                new Pressure(host.clock(), options.policy(set.settings()).highPercent());
        ArchiveContext context = new ArchiveContext(volume, set, log, threads::isEnding, pressure);
        try (AgentSession session = new AgentSession(context, devices, options, threads)) {
            begun = true;
            reported = "";
            if (options.isService()) {
                watchSettings(volume, set, threads);
            }
            boolean complete = session.run(asked);
            return threads.isRenewed() ? End.RENEWED : complete ? End.COMPLETE : End.INCOMPLETE;
        } catch (FsException e) {
            if (options.isService() && !volume.isAlive()) {
                return End.INCOMPLETE;
            }
            if (options.isService() && !signal.isStopped()) {
                throw e;
            }
            log.problem(Failures.line(e));
            return End.INCOMPLETE;
        } catch (IOException e) {
            threads.requireAlive();
            if (!begun || !options.isService()) {
                throw e;
            }
            return awaitStores(e);
        }
    }

    private void watchSettings(Volume volume, StoreSet set, SessionThreads threads) {
        set.missing().forEach(store -> stores.awaitMissing(store, devices, host, threads));
        threads.loop("archive-settings", "cannot read the archive settings of the volume", () -> {
            ArchiveSettings latest = ArchiveSettings.read(volume);
            set.applyTraffic(latest);
            if (stores.needNewSession(latest)) {
                log.info("the archive settings of the volume have changed, and hold from now on");
                threads.renew();
            }
            return SETTINGS_MS;
        });
    }
}
