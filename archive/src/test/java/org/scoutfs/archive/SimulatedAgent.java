package org.scoutfs.archive;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.scoutfs.archive.agent.CatalogWork;
import org.scoutfs.archive.agent.StoreWork;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.Stager;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.ArchiveQueries;

/**
 * An agent's process on a machine of a simulated cluster: the parts of an {@link AgentSession} with its threads, which
 * are those of the simulation. It notes what its stores have to give back from now on.
 */
final class SimulatedAgent {
    private static final int FAIL_EVERY = 300;
    private static final int MOST_FILES = 1000;

    final ProcessLife life;
    private final Cluster.Node node;
    private final Mount mount;
    private final Random random;
    private final TreeHistory history;
    private final HostClock clock;
    private final StringWriter said = new StringWriter();
    private final AgentLog log;
    private final AtomicInteger running = new AtomicInteger();
    private final Volume volume;
    private final List<StoreWork> works = new ArrayList<>();
    private final List<CatalogWork> catalogs = new ArrayList<>();
    private final List<StoreForTest> stores;
    private final Stager stager;
    private final Releaser releaser;
    private final boolean packsAtOnce;

    /** Runs tasks on threads of the machine. */
    private final class Threads extends AbstractExecutorService {
        @Override
        public void execute(Runnable task) {
            start("agent-task", task::run);
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }

    /** What a thread does. */
    @FunctionalInterface
    private interface Work {
        void run() throws Exception;
    }

    SimulatedAgent(Cluster cluster, Cluster.Node node, List<StoreForTest> stores, Random random, TreeHistory history)
            throws IOException {
        this.node = node;
        this.mount = node.get();
        this.random = random;
        this.history = history;
        this.stores = stores;
        this.clock = node.host.clock();
        this.life = new ProcessLife(clock, random);
        this.packsAtOnce = random.nextBoolean();
        PrintWriter out = new PrintWriter(said);
        this.log = new AgentLog(out, out, false);
        this.volume = life.with(Volume.class, new EmbeddedVolume(node.host, mount, cluster.meta::open));
        List<ArchiveStore> opened = new ArrayList<>();
        for (StoreForTest store : stores) {
            long process = random.nextLong();
            opened.add(ArchiveStore.open(
                    life.with(ObjectStorage.class, new DirectoryStorage(store.root(), process)), process));
        }
        Sources sources = new Sources(opened);
        Threads threads = new Threads();
        this.stager = new Stager(volume, sources, threads, clock, log, () -> false);
        for (ArchiveStore store : opened) {
            Archiver archiver = new Archiver(
                    volume,
                    store,
                    ino -> Stager.stageNow(volume, sources, clock, log, () -> false, ino),
                    threads,
                    clock,
                    log,
                    () -> false,
                    packsAtOnce ? 0 : TimeUnit.SECONDS.toNanos(2));
            StoreWork work = new StoreWork(store, archiver, clock, log);
            works.add(work);
            catalogs.add(new CatalogWork(volume, work, clock, log, () -> false));
        }
        this.releaser = new Releaser(volume, opened, stager::isStaging, clock, log, () -> false, false);
    }

    private void start(String name, Work work) {
        running.incrementAndGet();
        node.host.threads().virtual(name, () -> {
            try {
                work.run();
            } catch (Throwable t) {
                if (!life.isEnded() && !mount.isForced()) {
                    throw new AssertionError(name, t);
                }
            } finally {
                running.decrementAndGet();
            }
        });
    }

    private void repeat(String name, long longestPauseMs, Work work) {
        start(name, () -> {
            while (!life.isEnded() && !mount.isForced()) {
                try {
                    work.run();
                } catch (FsException e) {
                    // as the session does, unless the mount is gone
                    log.problem(name + ": " + e);
                }
                clock.sleep(TimeUnit.MILLISECONDS.toNanos(1 + random.nextLong(longestPauseMs)));
            }
        });
    }

    /** In the simulation. */
    void start() {
        if (random.nextBoolean()) {
            life.failEvery(FAIL_EVERY);
        }
        repeat("archive", 700, this::archive);
        repeat("archive-wait", 40, stager::serve);
        start("archive-catalog", () -> {
            try {
                while (!life.isEnded() && !mount.isForced()) {
                    for (int i = 0; i < works.size(); i++) {
                        keepCatalog(i);
                    }
                    clock.sleep(TimeUnit.MILLISECONDS.toNanos(1 + random.nextLong(1500)));
                }
            } finally {
                catalogs.forEach(CatalogWork::close);
            }
        });
    }

    /** Only brings files back. */
    void startStaging() {
        repeat("archive-wait", 40, stager::serve);
    }

    /** What it has logged. */
    String said() {
        return said.toString();
    }

    boolean isOver() {
        return running.get() == 0;
    }

    private void archive() throws Exception {
        for (int i = 0; i < works.size(); i++) {
            int since = history.durable();
            Set<Long> shown = shown();
            try {
                int left = works.get(i).pass();
                if (left == 0 && packsAtOnce && works.get(i).isHeld()) {
                    Map<Integer, Integer> contents = history.unchangedSince(since);
                    KnownTree tree = history.now();
                    contents.keySet().removeIf(id -> !shown.contains(tree.node(id).ino));
                    stores.get(i).archived(contents);
                }
            } catch (IOException e) {
                // the store fails now and then
            }
        }
        if (works.getFirst().isHeld() && random.nextInt(3) == 0) {
            try {
                releaser.releaseInOrder(0, random.nextInt(1 << 18));
            } catch (IOException e) {
                // the store fails now and then
            }
        }
    }

    /**
     * What agents can know of: the index of changes ends before the oldest open transaction, which may be that of a
     * mount that has died.
     */
    private Set<Long> shown() throws FsException {
        ArchiveQueries.SeqEntries found = mount.vfs()
                .archiveQueries()
                .walkInodes(
                        ArchiveQueries.INDEX_DATA_SEQ,
                        new ArchiveQueries.SeqEntry(0, 0),
                        new ArchiveQueries.SeqEntry(-1L, -1L),
                        MOST_FILES);
        return Arrays.stream(found.inos(), 0, found.count()).boxed().collect(Collectors.toSet());
    }

    private void keepCatalog(int i) throws InterruptedException {
        if (!works.get(i).isHeld()) {
            return;
        }
        int since = history.durable();
        Map<Integer, Integer> contents = stores.get(i).archived();
        try {
            catalogs.get(i).update();
            stores.get(i).promise(new TreeHistory.Promise(since, contents));
        } catch (IOException | FsException e) {
            catalogs.get(i).close();
        }
    }
}
