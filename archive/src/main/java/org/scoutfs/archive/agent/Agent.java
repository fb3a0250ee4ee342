package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.drives.Libraries;
import org.scoutfs.archive.tape.drives.TapeAccess;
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

    private final List<ArchiveStore> stores;
    private final AgentOptions options;
    private final Host host;
    private final AgentLog log;
    private final Opener opener;
    private final TapeAccess tape;
    private final StopSignal signal;
    private @Nullable Libraries lastLibraries;

    /** Opens the volume of a path. */
    @FunctionalInterface
    public interface Opener {
        Volume open(String path) throws FsException;
    }

    /** @param host gives all threads, time and randomness: on a simulated one the agent repeats exactly */
    public Agent(List<ArchiveStore> stores, AgentOptions options, Host host, AgentLog log, Opener opener) {
        this(stores, options, host, log, opener, TapeAccess.ofHost());
    }

    /** @param tape is used only for tape stores */
    public Agent(
            List<ArchiveStore> stores, AgentOptions options, Host host, AgentLog log, Opener opener, TapeAccess tape) {
        this.tape = tape;
        this.stores = List.copyOf(stores);
        this.options = options;
        this.host = host;
        this.log = log;
        this.opener = opener;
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
     * @throws FsException if the volume cannot be opened at the beginning or is that of another store, or if the work
     *     cannot start on a mount that is alive
     * @throws IOException if the settings of a tape store cannot be read at the beginning, if one of its threads has
     *     died, or with the option once if a store is down
     */
    public boolean run() throws FsException, IOException, InterruptedException {
        boolean complete = session(open());
        while (!signal.isStopped() && !options.once() && !options.dryRun()) {
            log.problem(
                    "the mount at " + options.path() + " has ended; waiting until the volume is mounted there again");
            Volume again = waitForReturn();
            if (again != null) {
                log.info("the mount at " + options.path() + " is back as " + again.ident());
                complete = session(again);
            }
        }
        return complete;
    }

    private Volume open() throws FsException {
        Volume volume = opener.open(options.path());
        try {
            for (ArchiveStore store : stores) {
                Ownership.requireReader(volume, options.path(), store);
            }
            return volume;
        } catch (FsException e) {
            volume.close();
            throw e;
        }
    }

    private @Nullable Volume waitForReturn() throws InterruptedException {
        while (true) {
            signal.pause(RETURN_MS, signal::isStopped);
            if (signal.isStopped()) {
                return null;
            }
            try {
                return open();
            } catch (FsException e) {
                // not there yet
            }
        }
    }

    /** Settings are read once: a store that is down when the mount comes back must not end the agent. */
    private Libraries libraries() throws IOException {
        lastLibraries = lastLibraries == null ? new Libraries(stores, tape, host, log::info) : lastLibraries.reopened();
        return lastLibraries;
    }

    private boolean session(Volume volume) throws FsException, IOException, InterruptedException {
        try (volume) {
            return work(volume);
        }
    }

    private boolean work(Volume volume) throws FsException, IOException, InterruptedException {
        try (Libraries libraries = libraries();
                AgentSession session = new AgentSession(volume, stores, libraries, options, host, log, signal)) {
            return session.run();
        } catch (FsException e) {
            boolean service = !options.once() && !options.dryRun();
            if (service && !volume.isAlive()) {
                return false;
            }
            if (service && !signal.isStopped()) {
                throw e;
            }
            log.problem(Failures.line(e));
            return false;
        }
    }
}
