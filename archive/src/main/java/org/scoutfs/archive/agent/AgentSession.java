package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.scoutfs.archive.ask.AnswerService;
import org.scoutfs.archive.ask.Answerer;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.history.HistoryAnswers;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.release.Releaser;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.Workers;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.status.Explainer;
import org.scoutfs.archive.status.FormerOwners;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.drives.Libraries;
import org.scoutfs.archive.volume.AgentMailbox;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * An agent's work on one life of a mount. The caller of {@link #run} archives; {@code archive-release} releases;
 * {@link RecallWork} stages; {@code archive-catalog} keeps names and attributes; {@code archive-status} reports;
 * {@code archive-copy} threads, fixed in number, copy contents.
 */
final class AgentSession implements AutoCloseable {
    private static final long SUMMARY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long STATUS_MS = 10_000;

    /** Between two polls for files that users want released. */
    private static final long REQUESTS_MS = 1000;

    private static final long END_MS = 10_000;

    /** How long a state of the catalog waits for the archiver. */
    private static final long FLUSH_MS = 10_000;

    /** After a stop: how long files are still copied, and how long the last state may take. systemd waits 90 s. */
    private static final long LAST_COPIES_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long LAST_STATE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** All mounts commit every ten seconds. One that has died holds the index up until it is fenced. */
    private static final long INDEX_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final Volume volume;
    private final AgentOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final SessionThreads threads;
    private final Workers copies;
    private final RecallWork recalls;
    private final TapeWork tape;

    /** Also if the tape drives are on another host: the agent there has to release, and to serve the queue. */
    private final boolean stageOnly;

    private final List<ArchiveStore> stores;

    /** Of the stores that this agent may archive into, by their ids: the agent with the first one releases, too. */
    private final List<StoreWork> works = new ArrayList<>();

    private final List<CatalogWork> catalogs = new ArrayList<>();
    private final List<StoreReport> reports = new ArrayList<>();
    private final ReleaseWork releases;

    /** How often the catalog has asked for a pass that completes the packs, and up to which such passes are done. */
    private final AtomicLong flushesAsked = new AtomicLong();

    private volatile long flushesDone;
    private volatile BooleanSupplier copiesStop;

    AgentSession(
            Volume volume,
            List<ArchiveStore> stores,
            Libraries libraries,
            AgentOptions options,
            Host host,
            AgentLog log,
            StopSignal signal)
            throws FsException {
        this.volume = volume;
        this.options = options;
        this.clock = host.clock();
        this.log = log;
        this.threads = new SessionThreads(host, log, signal);
        this.copiesStop = threads::isEnding;
        boolean made = false;
        try {
            this.copies = threads.workers("archive-copy", options.copies());
            this.stores = stores;
            Staging staging = new Staging(volume, new Sources(volume, stores, false), clock, log, threads::isEnding);
            List<ArchiveStore> own = stores.stream()
                    .filter(store -> Ownership.isOwner(volume, store))
                    .sorted(Comparator.comparingLong(ArchiveStore::id))
                    .toList();
            this.tape = new TapeWork(staging, stores, libraries, options, threads);
            this.stageOnly = options.stageOnly() || drivesAreElsewhere(own, libraries);
            for (ArchiveStore store : own) {
                if (stageOnly) {
                    reports.add(new StoreReport(volume.ident(), store, null, () -> "", options, clock, log));
                } else {
                    add(store, staging, libraries, host);
                }
            }
            this.recalls = new RecallWork(
                    staging, own, () -> !works.isEmpty() && works.getFirst().isHeld(), tape, options, threads);
            Releaser releaser =
                    new Releaser(volume, own, recalls::isStaging, clock, log, threads::isEnding, options.dryRun());
            this.releases = new ReleaseWork(volume, own, releaser, options, clock, log, threads::isEnding);
            made = true;
        } finally {
            if (!made) {
                threads.endWorkers();
            }
        }
    }

    private boolean drivesAreElsewhere(List<ArchiveStore> own, Libraries libraries) throws FsException {
        for (ArchiveStore store : own) {
            String other = libraries.otherHost(store);
            if (other != null) {
                String where = "the tape drives of " + store.location() + " are on the host " + other + ", not on "
                        + libraries.hostName();
                if (options.once() || own.stream().anyMatch(libraries::has)) {
                    throw new FsException(
                            Errno.EINVAL,
                            where + ": one host archives into all tape stores; 'scoutfs tape attach' moves a store");
                }
                log.info(where + ": this agent only stages, and asks the agent there for what is on tape");
                return true;
            }
        }
        return false;
    }

    private void add(ArchiveStore store, Staging staging, Libraries libraries, Host host) {
        History history = new History(volume, store, host);
        CopyOptions copying = new CopyOptions(options.settleSeconds(), options.once(), options.copies());
        Archiver archiver = new Archiver(
                volume, store, history, staging, copying, copies, clock, log, () -> copiesStop.getAsBoolean());
        StoreWork work = new StoreWork(volume, store, history, archiver, clock, log);
        CatalogWork catalog = new CatalogWork(volume, work, host, log);
        if (store.isTape()) {
            tape.add(work, catalog, host);
        }
        works.stream()
                .filter(other -> libraries.areShared(other.store(), store))
                .forEach(work::sharesDrivesWith);
        works.add(work);
        catalogs.add(catalog);
        reports.add(new StoreReport(
                volume.ident(), store, work, () -> catalog.status() + tape.status(store), options, clock, log));
    }

    /**
     * Works until the agent stops or the mount has gone.
     *
     * @return whether all was done; only with the option once
     */
    boolean run() throws FsException, IOException, InterruptedException {
        if (options.dryRun()) {
            for (StoreWork work : works) {
                work.archiver().show();
            }
            if (!works.isEmpty()) {
                releases.release(true);
            }
            return true;
        }
        reports.forEach(StoreReport::keepPrivate);
        boolean lostStore = reportLostStores();
        tape.start();
        if (options.once()) {
            return once() && !lostStore;
        }
        String locations = stores.stream().map(ArchiveStore::location).collect(Collectors.joining(" and "));
        log.info((works.isEmpty() ? "staging for %s at %s from %s" : "archiving %s at %s into %s")
                .formatted(volume.ident(), options.path(), locations));
        recalls.start();
        threads.start("archive-status", this::report);
        List<Answerer> answerers = new ArrayList<>(HistoryAnswers.of(volume, stores, clock));
        answerers.add(new Explainer(
                volume,
                stores.stream()
                        .filter(store -> Ownership.isOwner(volume, store))
                        .toList(),
                store -> works.stream().anyMatch(work -> work.store().id() == store.id() && work.isFailing()),
                options.defaults(),
                clock,
                log));
        answerUsers(answerers);
        if (!works.isEmpty()) {
            threads.start("archive-release", this::release);
            if (options.catalogMs() > 0) {
                threads.start("archive-catalog", this::keepCatalogs);
            }
        }
        archive();
        threads.requireAlive();
        if (threads.isOrderly()) {
            saveLastState();
        }
        reports.forEach(StoreReport::save);
        log.info("stopped: " + log.summary());
        return true;
    }

    private void answerUsers(List<Answerer> answerers) {
        AgentMailbox mailbox = volume.mailbox();
        if (mailbox != null) {
            AnswerService service = new AnswerService(mailbox, answerers, clock, log::problem);
            threads.start("archive-ask", () -> {
                try (Workers workers = threads.workers("archive-answer", AnswerService.THREADS)) {
                    service.serve(workers, threads::isEnding);
                }
            });
        }
    }

    /** @return whether this agent was to archive, and its volume has no store any more */
    private boolean reportLostStores() throws FsException {
        boolean lost = false;
        for (ArchiveStore store : works.isEmpty() && !stageOnly ? stores : List.<ArchiveStore>of()) {
            if (FormerOwners.is(volume, store)) {
                log.problem(FormerOwners.text(options.path(), store));
                lost = true;
            }
        }
        return lost;
    }

    private void archive() throws FsException, InterruptedException {
        String lastSummary = log.summary();
        long nextSummaryNanos = clock.nanoTime();
        while (!threads.isEnding()) {
            long asked = flushesAsked.get();
            for (StoreWork work : works) {
                try {
                    work.tryPass(asked != flushesDone);
                } catch (FsException e) {
                    if (!volume.isAlive()) {
                        throw e;
                    }
                    log.problem(Failures.line(e));
                    work.failed(new IOException("the volume fails: " + Failures.line(e), e));
                }
            }
            flushesDone = asked;
            threads.wake();
            if (clock.nanoTime() - nextSummaryNanos >= 0) {
                nextSummaryNanos = clock.nanoTime() + SUMMARY_NANOS;
                if (!log.summary().equals(lastSummary)) {
                    lastSummary = log.summary();
                    log.info(lastSummary);
                }
            }
            boolean behind = works.stream().anyMatch(work -> work.archiver().isBehind() && !work.isFailing());
            threads.pause(behind ? 0 : options.intervalMs(), () -> flushesAsked.get() != asked);
        }
    }

    private void release() throws InterruptedException {
        // the first pass shows whether this agent is the one
        threads.pause(Long.MAX_VALUE, works.getFirst()::isHeld);
        long term = 0;
        while (!threads.isEnding()) {
            StoreWork first = works.getFirst();
            if (!first.isHeld() || term != first.term()) {
                releases.standBy();
                term = first.term();
            }
            // a volume that takes no marks must still get room
            boolean working = first.isHeld();
            if (working) {
                boolean reviewed = attempt(releases::review);
                working = attempt(() -> releases.release(false)) && reviewed;
            }
            long pauseMs = Math.max(options.intervalMs(), options.pollMs());
            long requestsMs = Math.clamp(REQUESTS_MS, options.pollMs(), pauseMs);
            threads.pause(!working ? pauseMs : releases.isBehind() ? 0 : requestsMs);
        }
    }

    @FunctionalInterface
    private interface ReleaseStep {
        void run() throws FsException, IOException;
    }

    /** @return whether it has worked */
    private boolean attempt(ReleaseStep step) {
        try {
            step.run();
            return true;
        } catch (IOException e) {
            log.problem("nothing is released, since a store does not answer: " + Reason.of(e));
        } catch (FsException e) {
            if (volume.isAlive()) {
                log.problem(Failures.line(e));
            }
        }
        return false;
    }

    private void keepCatalogs() throws InterruptedException {
        threads.pause(options.catalogMs(), () -> works.stream().allMatch(StoreWork::isHeld));
        while (!threads.isEnding()) {
            for (CatalogWork catalog : catalogs) {
                catalog.turn(this::awaitFlush, threads::isEnding);
                if (!threads.isEnding()) {
                    catalog.merge();
                }
            }
            threads.pause(options.catalogMs());
        }
    }

    private void awaitFlush() throws InterruptedException {
        long asked = flushesAsked.incrementAndGet();
        threads.wake();
        threads.pause(FLUSH_MS, () -> flushesDone >= asked);
    }

    /** An orderly stop: the packs are completed, and the catalog gets what the volume has now. */
    private void saveLastState() throws FsException, InterruptedException {
        if (works.stream().noneMatch(StoreWork::isHeld)) {
            return;
        }
        long start = clock.nanoTime();
        BooleanSupplier late = () -> clock.nanoTime() - start >= LAST_STATE_NANOS;
        while (tape.isWriting() && clock.nanoTime() - start < LAST_STATE_NANOS / 2) {
            clock.sleep(TimeUnit.MILLISECONDS.toNanos(options.pollMs()));
        }
        volume.sync();
        for (int i = 0; i < works.size(); i++) {
            StoreWork work = works.get(i);
            CatalogWork catalog = catalogs.get(i);
            if (!work.isHeld()) {
                continue;
            }
            long copiesStart = clock.nanoTime();
            copiesStop = () -> clock.nanoTime() - copiesStart >= LAST_COPIES_NANOS;
            try {
                // a store that is down would hold the stop up for minutes
                boolean current = !work.isFailing();
                if (current) {
                    work.archiver().pass(true);
                    while (catalog.isTurning() && !late.getAsBoolean()) {
                        clock.sleep(TimeUnit.MILLISECONDS.toNanos(options.pollMs()));
                    }
                    current = options.catalogMs() == 0
                            || !catalog.isTurning()
                                    && catalog.turn(() -> work.archiver().pass(true), late);
                    work.history().confirmPosition(true);
                }
                if (!current) {
                    log.problem("the catalog in " + work.store().location()
                            + " may lack the last changes; the next agent adds them");
                }
            } catch (IOException e) {
                log.problem("the store " + work.store().location() + " lacks the last changes: " + Reason.of(e));
            }
        }
        tape.saveCatalogs(late);
    }

    private boolean once() throws FsException, IOException, InterruptedException {
        boolean archived = works.isEmpty() || archiveOnce();
        boolean staged = recalls.once();
        archived &= catalogsToTape();
        threads.requireAlive();
        reports.forEach(StoreReport::save);
        log.info(log.summary());
        return archived && staged && !threads.isEnding();
    }

    /** With the records of all stores, and what was released and staged: else the next run would move tape for that. */
    private boolean catalogsToTape() throws FsException, InterruptedException {
        boolean complete = true;
        for (int i = 0; i < works.size() && options.catalogMs() > 0; i++) {
            if (works.get(i).store().isTape()) {
                volume.sync();
                complete &= catalogs.get(i).turn(() -> {}, threads::isEnding);
            }
        }
        return tape.awaitCatalogs() && complete;
    }

    private boolean archiveOnce() throws FsException, IOException, InterruptedException {
        boolean complete = archiveIntoAll();
        if (releases.needsReview()) {
            complete &= awaitIndex(works.getFirst().history());
        }
        if (releases.review()) {
            // rules have changed, or files were moved to others
            complete &= archiveIntoAll() && awaitIndex(works.getFirst().history());
            releases.review();
        }
        releases.release(true);
        return complete;
    }

    /** A store that is down does not keep the others from their files. */
    private boolean archiveIntoAll() throws FsException, IOException, InterruptedException {
        boolean complete = true;
        IOException down = null;
        for (int i = 0; i < works.size(); i++) {
            StoreWork work = works.get(i);
            try {
                complete &= archiveOnce(work, catalogs.get(i));
            } catch (IOException e) {
                work.failed(e);
                if (down != null) {
                    log.problem(Reason.of(down));
                }
                down = e;
            }
        }
        if (down != null) {
            reports.forEach(StoreReport::save);
            throw down;
        }
        return complete;
    }

    private boolean archiveOnce(StoreWork work, CatalogWork catalog)
            throws FsException, IOException, InterruptedException {
        if (!work.become()) {
            ArchiveStore locked = work.lockedStore();
            String shared = locked.id() == work.store().id()
                    ? ""
                    : ", which shares its drives with " + work.store().location();
            throw new IOException(
                    "another agent archives into " + locked.location() + shared + "; stop it, or use --stage-only");
        }
        boolean complete = awaitIndex(work.history());
        if (work.store().isTape() && options.catalogMs() > 0) {
            // so that there is a state for each cartridge that fills up in this run
            catalog.turn(() -> {}, threads::isEnding);
        }
        long[] left = {work.pass(true)};
        if (options.catalogMs() > 0) {
            complete &= catalog.turn(() -> left[0] = work.pass(true), threads::isEnding);
            catalog.merge();
        }
        work.history().confirmPosition(true);
        return complete && left[0] == 0;
    }

    /**
     * The index ends before the oldest open transaction of any mount. Beginning the history has opened a transaction of
     * this mount that is later than all that was committed before; a new token shows its seq.
     *
     * @return whether the index now lists all that was committed when the agent began
     */
    private boolean awaitIndex(History history) throws FsException, IOException, InterruptedException {
        history.confirm();
        long seq = volume.changeSeq(Volume.ROOT);
        long start = clock.nanoTime();
        while (Long.compareUnsigned(volume.stableSeq(), seq) < 0 && !threads.isEnding()) {
            if (clock.nanoTime() - start >= INDEX_NANOS) {
                log.problem("another mount has not committed for two minutes, so later changes cannot be found: see"
                        + " 'scoutfs status'");
                return false;
            }
            threads.pause(options.pollMs());
        }
        return true;
    }

    /** A pass may take hours, or fail again and again: status and metrics need the present state meanwhile, too. */
    private void report() throws InterruptedException {
        while (!threads.isEnding()) {
            for (StoreReport report : reports) {
                report.save();
                // the store may have been mounted, or opened to others, since the start
                report.keepPrivate();
            }
            threads.pause(STATUS_MS);
        }
    }

    @Override
    public void close() {
        threads.end();
        copiesStop = () -> true;
        copies.shutdown();
        recalls.close();
        try {
            threads.join(END_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        catalogs.forEach(CatalogWork::close);
        works.forEach(StoreWork::close);
    }
}
