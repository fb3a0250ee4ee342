package org.scoutfs.archive.agent;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.release.AgedFiles;
import org.scoutfs.archive.release.ReleasePolicy;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.Stager;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * An agent's work on one life of a mount. Threads: the caller of {@link #run} archives and releases in turn;
 * {@code archive-wait} looks who waits; {@code archive-catalog} keeps names and attributes; {@code archive-copy} and
 * {@code archive-stage} threads, fixed in number, move contents. All are platform threads, since system calls pin, and
 * none keeps the process alive: one may wait in the kernel for contents that never come.
 */
public final class AgentSession implements AutoCloseable {
    private static final long LOOK_NANOS = 60_000_000_000L;
    private static final long SUMMARY_NANOS = 60_000_000_000L;
    private static final long END_SECONDS = 10;
    /** How long a small file waits for others that share its pack. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long STATUS_MS = 10_000;
    /** While somebody waits, looks are at least so many times closer. */
    private static final int BUSY = 10;

    private final Volume volume;
    private final AgentOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final CountDownLatch stopped;
    /** Ends this session: the agent stops, or the mount is gone. */
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Also if a store is only lent to this volume. */
    private final boolean stageOnly;

    private final ExecutorService copies;
    private final ExecutorService stages;
    private final Stager stager;
    /** By the ids of their stores: the agent that archives into the first one releases, too. */
    private final List<StoreWork> works;

    private final List<CatalogWork> catalogs;
    private final Releaser releaser;
    private final AgedFiles aged;

    private final Thread catalogThread =
            Thread.ofPlatform().daemon().name("archive-catalog").unstarted(this::keepCatalogs);

    private long nextAgeLookNanos;
    private long nextSpaceLookNanos;
    private long nextSummaryNanos;
    private String lastSummary;

    public AgentSession(
            Volume volume,
            List<ArchiveStore> stores,
            AgentOptions options,
            HostClock clock,
            AgentLog log,
            CountDownLatch stopped) {
        this.volume = volume;
        this.options = options;
        this.stageOnly = options.stageOnly() || stores.stream().anyMatch(store -> store.fsid() != volume.fsid());
        this.clock = clock;
        this.log = log;
        this.stopped = stopped;
        this.copies = threads("archive-copy-", options.copies());
        this.stages = threads("archive-stage-", options.stages());
        Sources sources = new Sources(stores);
        this.stager = new Stager(volume, sources, stages, clock, log, this::isEnding);
        this.works = stores.stream()
                .sorted(Comparator.comparingLong(ArchiveStore::id))
                .map(store -> new StoreWork(store, archiver(store, sources), clock, log))
                .toList();
        this.catalogs = works.stream()
                .map(work -> new CatalogWork(volume, work, clock, log, this::isEnding))
                .toList();
        this.releaser = new Releaser(volume, stores, stager::isStaging, clock, log, this::isEnding, options.dryRun());
        this.aged = new AgedFiles(releaser, clock, options.policy().afterSeconds(), AgedFiles.ROOM);
        this.nextAgeLookNanos = clock.nanoTime();
        this.nextSpaceLookNanos = clock.nanoTime();
        this.nextSummaryNanos = clock.nanoTime();
        this.lastSummary = log.summary();
    }

    private Archiver archiver(ArchiveStore store, Sources sources) {
        return new Archiver(
                volume,
                store,
                ino -> Stager.stageNow(volume, sources, clock, log, this::isEnding, ino),
                copies,
                clock,
                log,
                this::isEnding,
                options.once() ? 0 : PACK_NANOS);
    }

    private static ExecutorService threads(String name, int count) {
        return Executors.newFixedThreadPool(
                count, Thread.ofPlatform().daemon().name(name, 0).factory());
    }

    private boolean isEnding() {
        return stopped.getCount() == 0 || ended.getCount() == 0;
    }

    private String locations() {
        return works.stream().map(work -> work.store().location()).collect(Collectors.joining(" and "));
    }

    /**
     * Works until the agent stops or the mount has gone.
     *
     * @return whether all was done; only with the option once
     */
    public boolean run() throws FsException, IOException, InterruptedException {
        if (options.dryRun()) {
            for (StoreWork work : works) {
                work.archiver().show();
            }
            release(true);
            return true;
        }
        works.forEach(StoreWork::keepPrivate);
        if (options.once()) {
            return once();
        }
        log.info("archiving %s at %s into %s".formatted(volume.ident(), options.path(), locations()));
        Thread.ofPlatform().daemon().name("archive-wait").start(this::serveWaiting);
        Thread.ofPlatform().daemon().name("archive-status").start(this::tellStatus);
        if (options.catalogMs() > 0 && !stageOnly) {
            catalogThread.start();
        }
        while (!isEnding()) {
            try {
                cycle();
            } catch (FsException e) {
                if (!volume.isAlive()) {
                    throw e;
                }
                log.problem(Failures.line(e));
            }
            pause(options.intervalMs());
        }
        saveStatus();
        log.info("stopped: " + log.summary());
        return true;
    }

    private void pause(long ms) throws InterruptedException {
        long end = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (!isEnding() && clock.nanoTime() - end < 0) {
            boolean _ = stopped.await(Math.min(ms, 100), TimeUnit.MILLISECONDS);
        }
    }

    private void cycle() throws FsException, InterruptedException {
        if (!stageOnly) {
            for (StoreWork work : works) {
                work.tryPass();
            }
            if (works.getFirst().isHeld()) {
                tryRelease();
            }
        }
        long now = clock.nanoTime();
        if (now - nextSummaryNanos >= 0) {
            nextSummaryNanos = now + SUMMARY_NANOS;
            if (!log.summary().equals(lastSummary)) {
                lastSummary = log.summary();
                log.info(lastSummary);
            }
        }
    }

    private void tryRelease() throws FsException {
        try {
            release(false);
        } catch (IOException e) {
            log.problem("nothing is released, since a store does not answer: " + Reason.of(e));
        }
    }

    private void release(boolean now) throws FsException, IOException {
        ReleasePolicy policy = options.policy();
        long before = log.get(AgentCount.FILES_RELEASED);
        if (policy.byAge() && (now || clock.nanoTime() - nextAgeLookNanos >= 0)) {
            nextAgeLookNanos = clock.nanoTime() + Math.min(LOOK_NANOS, TimeUnit.SECONDS.toNanos(policy.afterSeconds()));
            learnUses();
            boolean done = aged.release();
            while (now && !done && !isEnding()) {
                done = aged.release();
            }
            if (!done) {
                nextAgeLookNanos = clock.nanoTime();
            }
        }
        Volume.Space space = volume.space();
        long excess = policy.excess(space);
        if (excess > 0 && (now || clock.nanoTime() - nextSpaceLookNanos >= 0)) {
            learnUses();
            long freed = releaser.releaseInOrder(policy.keepSeconds(), excess);
            if (freed < excess) {
                // all files were looked at, and what is left may not go yet
                nextSpaceLookNanos = clock.nanoTime() + LOOK_NANOS;
            }
            log.info("the data device was %d %% full, released %d of %d bytes down to %d %%"
                    .formatted(space.usedPercent(), freed, excess, policy.lowPercent()));
        }
        if (log.get(AgentCount.FILES_RELEASED) != before) {
            // what was freed can be used after a commit
            volume.sync();
        }
    }

    private void learnUses() throws IOException {
        for (StoreWork work : works) {
            work.store().learnUses();
        }
    }

    private boolean once() throws FsException, IOException, InterruptedException {
        // what is in the open transaction of this mount is not in the index yet
        volume.sync();
        int left = stageOnly ? 0 : archiveOnce();
        long putOff = log.get(AgentCount.STAGES_PUT_OFF);
        while (!isEnding() && log.get(AgentCount.STAGES_PUT_OFF) == putOff) {
            if (stager.serve() == 0 && stager.isIdle()) {
                break;
            }
            pause(options.pollMs());
        }
        saveStatus();
        log.info(log.summary());
        return left == 0 && !isEnding() && log.get(AgentCount.STAGES_PUT_OFF) == putOff;
    }

    private int archiveOnce() throws FsException, IOException, InterruptedException {
        int left = 0;
        for (StoreWork work : works) {
            try {
                if (!work.become()) {
                    throw new IOException("another agent archives into "
                            + work.store().location() + "; stop it, or use --stage-only");
                }
                left += work.pass();
                if (options.catalogMs() > 0) {
                    catalogs.get(works.indexOf(work)).turn();
                }
            } catch (IOException e) {
                log.troubles().storeFails(work.store().id(), Reason.of(e));
                saveStatus();
                throw e;
            }
        }
        release(true);
        return left;
    }

    private void serveWaiting() {
        long pauseMs = options.pollMs();
        long turns = 0;
        while (!isEnding()) {
            int places = 0;
            try {
                places = stager.serve();
            } catch (FsException e) {
                if (!volume.isAlive()) {
                    ended.countDown();
                    return;
                }
                log.problem("cannot ask who waits: " + Failures.line(e));
            }
            // Who has got one file waits for the next one at once: so look again soon after each, and then less and
            // less.
            long most = Math.max(1, places > 0 ? options.pollMs() / BUSY : options.pollMs());
            long turnsNow = stager.turns();
            pauseMs = turnsNow != turns ? 1 : Math.min(most, 2 * pauseMs);
            turns = turnsNow;
            try {
                pause(pauseMs);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /**
     * A pass may take hours, or fail again and again: status and metrics need the present state during that time as
     * well.
     */
    private void tellStatus() {
        try {
            while (!isEnding()) {
                saveStatus();
                pause(STATUS_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void keepCatalogs() {
        try {
            while (!isEnding()) {
                for (CatalogWork catalog : catalogs) {
                    catalog.turn();
                }
                pause(options.catalogMs());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            catalogs.forEach(CatalogWork::close);
        }
    }

    private void saveStatus() {
        String who = "time %d\npid %d\nmount %s\n"
                .formatted(clock.wallTime().seconds(), ProcessHandle.current().pid(), options.path());
        String done = log.countLines() + log.troubles().lines();
        for (int i = 0; i < works.size(); i++) {
            works.get(i)
                    .trySaveStatus(
                            volume.ident(), who, options.once(), catalogs.get(i).status(), done);
            // the store may have been mounted, or opened to others, since the start
            works.get(i).keepPrivate();
        }
    }

    @Override
    public void close() {
        ended.countDown();
        copies.shutdown();
        stages.shutdown();
        try {
            boolean _ = copies.awaitTermination(END_SECONDS, TimeUnit.SECONDS)
                    && stages.awaitTermination(END_SECONDS, TimeUnit.SECONDS)
                    && (!catalogThread.isAlive() || catalogThread.join(Duration.ofSeconds(END_SECONDS)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!catalogThread.isAlive()) {
            catalogs.forEach(CatalogWork::close);
        }
        for (StoreWork work : works) {
            work.close();
        }
    }
}
