package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/**
 * Runs an agent with those of its stores that can be opened, and starts it anew when another one has come: one store
 * that is away must not keep programs from the contents in the others. Nothing is released meanwhile.
 */
final class AgentStart {
    private static final long POLL_SECONDS = 10;

    private final StoreOptions names;
    private final Host host;
    private final AgentLog log;
    private final Maker maker;
    private volatile @Nullable Agent agent;
    private volatile boolean stopped;

    /** Makes the agent. */
    @FunctionalInterface
    interface Maker {
        /** @param all whether these are all stores that were named */
        Agent make(List<ArchiveStore> stores, boolean all);
    }

    AgentStart(StoreOptions names, Host host, AgentLog log, Maker maker) {
        this.names = names;
        this.host = host;
        this.log = log;
        this.maker = maker;
    }

    /** Any thread. */
    void stop() {
        stopped = true;
        Agent running = agent;
        if (running != null) {
            running.stop();
        }
    }

    /** @param needsAll whether a store that cannot be opened is an error */
    boolean run(boolean needsAll) throws FsException, IOException, InterruptedException {
        while (true) {
            List<ArchiveStore> stores = needsAll
                    ? names.open(host)
                    : names.openAvailableToAgent(
                            host, problem -> log.problem(problem + "; nothing is released until it is back"));
            boolean all = stores.size() == names.names().size();
            Agent running = maker.make(stores, all);
            agent = running;
            if (stopped) {
                return true;
            }
            if (all) {
                return running.run();
            }
            host.threads().platform("archive-stores", () -> stopWhenMore(stores.size(), running));
            running.run();
            stores.forEach(ArchiveStore::close);
            if (stopped) {
                return true;
            }
        }
    }

    private void stopWhenMore(int opened, Agent running) {
        try {
            while (!stopped && available() <= opened) {
                host.clock().sleep(TimeUnit.SECONDS.toNanos(POLL_SECONDS));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.stop();
        }
    }

    private int available() {
        try {
            List<ArchiveStore> stores = names.openAvailableToAgent(host, _ -> {});
            stores.forEach(ArchiveStore::close);
            return stores.size();
        } catch (FsException e) {
            return 0;
        }
    }
}
