package org.scoutfs.archive.agent;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.archive.catalog.TestCatalogs;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.space.ProgramRecalls;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.computed.Curves;
import org.scoutfs.computed.Namespace;
import org.scoutfs.computed.Operation;
import org.scoutfs.computed.TwoMounts;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * The first minute of an agent whose store is up to date with a computed volume. The parts of an {@link AgentSession}
 * take turns on one thread of the simulation, at the default intervals. Its {@code main} is {@code bench/scale.sh
 * curves}.
 */
public final class AgentMinute {
    private static final int POLL_MS = 100;
    private static final int ROSTER_MS = 1000;
    private static final int PASS_MS = 5000;
    private static final int STATUS_MS = 10_000;
    private static final int MINUTE_MS = 60_000;

    private final Path stores;
    private Path root;

    /** @param stores gets a directory for each measurement */
    AgentMinute(Path stores) {
        this.stores = stores;
        this.root = stores;
    }

    public static void main(String[] args) throws Exception {
        Path stores = Files.createTempDirectory("scoutfs-curves");
        try {
            Curves.run(new AgentMinute(stores).operation(), args);
        } finally {
            try (var all = Files.walk(stores)) {
                for (Path path : all.toList().reversed()) {
                    Files.delete(path);
                }
            }
        }
    }

    Operation operation() {
        return Operation.after(
                "the first minute of an archive agent",
                (mounts, names) -> root = makeStore(stores, mounts, names),
                (mounts, _) -> work(mounts));
    }

    /** Its position and its catalog are at the volume's last change. Neither objects nor names are in it. */
    static Path makeStore(Path stores, TwoMounts mounts, Namespace names) throws FsException, IOException {
        Path root = Files.createTempDirectory(stores, "store");
        TestStores.createPacked(root, 1, mounts.client().fsid());
        HostClock clock = mounts.host().clock();
        try (ArchiveStore store = ArchiveStore.open(root, 1);
                CatalogUpdate update = new Catalog(store.storage()).update(TestCatalogs.HISTORY, null)) {
            store.savePosition(new StorePosition(names.lastSeq(), -2L, new TreeSet<>()));
            CatalogState state =
                    update.publish(names.lastSeq(), clock.wallTime().seconds());
            Volume volume = new EmbeddedVolume(mounts.host(), mounts.client(), mounts::newView);
            new CatalogMark(state.history(), "none", store.id(), 0, null).published(volume, store.id(), state);
        }
        return root;
    }

    private void work(TwoMounts mounts) throws Exception {
        HostClock clock = mounts.host().clock();
        StringWriter problems = new StringWriter();
        AgentLog log = new AgentLog(new PrintWriter(new StringWriter()), new PrintWriter(problems, true), false);
        Volume volume = new EmbeddedVolume(mounts.host(), mounts.client(), mounts::newView);
        SameThread threads = new SameThread();
        ArchiveStore store = ArchiveStore.open(root, 2);
        History history = new History(volume, store, mounts.host());
        Staging staging = new Staging(TestContexts.of(volume, List.of(store), mounts.host(), log));
        Archiver archiver = new Archiver(staging, store, history, new CopyOptions(10, false, 1), threads);
        AgentOptions options = new AgentOptions("", false, false, false, 1, 1, PASS_MS, POLL_MS, MINUTE_MS, true);
        SessionThreads session = new SessionThreads(mounts.host(), volume, log, new StopSignal(clock));
        RosterWork roster = new RosterWork(staging.context(), List.of(store), true, false, options, session);
        try (store;
                StoreWork work =
                        new StoreWork(staging.context(), store, roster, history, archiver, StateListener.NONE);
                CatalogWork catalog = new CatalogWork(
                        staging.context(),
                        work,
                        StateListener.NONE,
                        new StoreSteps(staging.context().stores(), session),
                        MINUTE_MS,
                        List.of())) {
            StoreReport report = new StoreReport(
                    volume,
                    store,
                    work,
                    () -> new AgentStatus.Duties(false, catalog.status(), null),
                    options,
                    clock,
                    log);
            ProgramRecalls stager = new ProgramRecalls(TestContexts.queue(staging, threads), true);
            roster.add(work);
            for (int ms = 0; ms < MINUTE_MS; ms += POLL_MS) {
                if (ms % ROSTER_MS == 0) {
                    roster.watch(store).poll();
                    roster.membership().step();
                }
                if (ms % PASS_MS == 0) {
                    work.pass(false);
                    volume.space();
                }
                if (ms % ROSTER_MS == 0) {
                    catalog.poll(() -> work.pass(true), () -> false);
                }
                if (ms % STATUS_MS == 0) {
                    report.save();
                }
                stager.serve();
                mounts.pause(POLL_MS);
            }
            if (!work.isHeld() || !problems.toString().isEmpty()) {
                throw new AssertionError("the agent has not archived into its store: " + problems);
            }
        }
    }
}
