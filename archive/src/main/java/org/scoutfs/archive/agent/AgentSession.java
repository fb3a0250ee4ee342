package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Role;
import org.scoutfs.archive.past.HistoryAnswers;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.Schedule;
import org.scoutfs.archive.volume.AgentMailbox;
import org.scoutfs.archive.volume.AnswerService;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.archive.volume.SpaceMarks;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/** An agent's work on one mount with one set of stores. The session puts the parts together, and starts their loops. */
final class AgentSession implements AutoCloseable {
    private static final long NAMING_MS = 1000;
    private static final long STATUS_MS = 10_000;

    /** The time between two checks whether the stores make progress. */
    private static final long HEALTH_MS = 1000;

    private static final long STRANDED_MS = 2000;
    private static final long OWNER_MS = 60_000;

    /** The time before the first look at whether upkeep is due, and between two such looks. */
    private static final long UPKEEP_MS = Long.getLong("scoutfs.upkeep_ms", 10 * 60_000);

    private static final long JOIN_POLL_MS = 250;

    /** How long writing the last state of the catalog may take after a stop request. systemd waits 90 s. */
    private static final long LAST_STATE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** After a stop request, a store that makes no progress for this long is skipped, unless it is the only store. */
    private static final long LAST_HANG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** How long a store that makes no progress is waited for when the session ends only so that a new one can begin. */
    private static final long RENEWAL_HANG_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final AgentOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final SessionThreads threads;
    private final Devices devices;
    private final RecallWork recalls;
    private final RosterWork roster;
    private final Releaser releaser;
    private final ReleaseLoop releases;
    private final StoreSteps steps;

    /** Does batches of work for other hosts. Null if this agent takes no such work. */
    private final @Nullable MoverWork mover;

    private final StrandedSearch stranded;

    /**
     * Whether this agent neither archives nor releases. It is also true if all tape drives are on other hosts, because
     * the agents there have to release and to serve the requests.
     */
    private final boolean stageOnly;

    /**
     * Whether this host has tape drives, but not those of the first store that needs any. The agent then serves stage
     * requests, but does not release.
     */
    private final boolean secondSite;

    /** The tasks of each store that this agent may archive into, in the order of the store ids. */
    private final List<StoreTasks> tasks = new ArrayList<>();

    private final Map<ArchiveStore, StoreReport> reports = new LinkedHashMap<>();

    AgentSession(ArchiveContext context, Devices.Factory factory, AgentOptions options, SessionThreads threads)
            throws FsException, IOException {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
        this.options = options;
        this.clock = context.clock();
        this.log = context.log();
        this.threads = threads;
        this.steps = new StoreSteps(stores, threads);

        this.stranded = new StrandedSearch(context);
        Staging staging = new Staging(context);
        this.devices = factory.open(staging, options, threads);
        boolean made = false;
        try {
            List<ArchiveStore> targets = stores.targets(volume);
            List<ArchiveStore> own = options.stageOnly() ? List.of() : devices.archivedHere(targets);
            this.stageOnly = options.stageOnly() || own.isEmpty() && !targets.isEmpty();
            this.secondSite = !stageOnly && devices.leaderIsElsewhere(targets);
            VolumeIndexes indexes = own.isEmpty() || !options.isService() ? null : volume.indexes();
            this.roster =
                    new RosterWork(context, own, !own.isEmpty() && !secondSite, indexes != null, options, threads);
            for (ArchiveStore store : targets) {
                add(staging, store, own.contains(store));
            }
            this.recalls = new RecallWork(staging, this::servesRequests, devices, options, threads);
            this.releaser = new Releaser(context, recalls::isStaging, options.dryRun());
            this.releases = new ReleaseLoop(context, releaser, roster.membership(), options, threads);

            this.mover = indexes == null ? null : new MoverWork(staging, indexes, tasks, recalls, threads);
            made = true;
        } finally {
            if (!made) {
                threads.endWorkers();
                devices.close();
            }
        }
    }

    private void add(Staging staging, ArchiveStore store, boolean archives) {
        if (!archives) {
            reports.put(
                    store, new StoreReport(volume, store, null, () -> AgentStatus.Duties.NONE, options, clock, log));
            return;
        }
        StoreTasks own = new StoreTasks(staging, store, roster, devices, options, threads, tasks);
        tasks.stream()
                .filter(other -> devices.areShared(other.store(), store))
                .forEach(other -> own.work().sharesDrivesWith(other.work()));
        tasks.add(own);
        roster.add(own.work());
        StoreReport.DutySource more = () ->
                new AgentStatus.Duties(stores.isRetiring(store), own.catalog().status(), devices.status(store));
        reports.put(store, new StoreReport(volume, store, own.work(), more, options, clock, log));
    }

    /** While no agent releases, all agents serve the stage requests of users, which only wastes work. */
    private boolean servesRequests() {
        return secondSite
                || isReleasingAgent()
                || roster.membership().others().claiming(Role.RELEASE).isEmpty();
    }

    /** Whether this agent is the one that releases files and serves the requests of users. */
    private boolean isReleasingAgent() {
        return roster.membership().tenure(Role.RELEASE) != null;
    }

    /**
     * Works until the session ends.
     *
     * @param settings follows the settings of the volume
     * @return whether all work was done; this is meaningful only with {@code --once}
     */
    boolean run(MailboxThread asked, Chore settings) throws FsException, IOException, InterruptedException {
        if (options.dryRun()) {
            for (StoreTasks store : tasks) {
                store.work().archiver().printPlan();
            }
            if (!tasks.isEmpty()) {
                releases.work().release(true);
            }
            return true;
        }
        boolean lostStore = reportLostStores();
        if (options.once()) {
            roster.start(List.of(), _ -> List.of());
            devices.start();
            try {
                return runOnce() && !lostStore;
            } finally {
                context.journal().write();
            }
        }
        start(asked, settings);
        while (!threads.isEnding()) {
            // A store that makes no progress is only detected if someone polls its health.
            stores.all().forEach(stores::whyDown);
            threads.pause(HEALTH_MS);
        }
        threads.requireAlive();
        if (!threads.isOrderly()) {
            return false;
        }
        // Skip the last catalog states and statuses if a new session follows at once, because programs wait for it.
        if (!threads.isRenewed()) {
            saveLastStates();
            context.journal().write();
            withEachReport(StoreReport::save);
            log.info("stopped: " + log.summary());
        }
        return true;
    }

    /**
     * Logs each store that this agent should archive into, but that the volume no longer owns or has yet to adopt.
     * Returns whether there is such a store.
     */
    private boolean reportLostStores() throws FsException {
        boolean lost = false;
        for (ArchiveStore store : stageOnly ? List.<ArchiveStore>of() : stores.all()) {
            if (tasks.isEmpty() ? FormerOwners.isFormerOwner(volume, store) : Ownership.awaitsAdoption(volume, store)) {
                log.problem(FormerOwners.text(options.path(), store));
                lost = true;
            }
        }
        return lost;
    }

    private void start(MailboxThread asked, Chore settings) throws FsException {
        String locations = (tasks.isEmpty()
                        ? stores.all()
                        : tasks.stream().map(StoreTasks::store).toList())
                .stream().map(ArchiveStore::location).collect(Collectors.joining(" and "));
        log.info((tasks.isEmpty() ? "staging for %s at %s from %s" : "archiving %s at %s into %s")
                .formatted(volume.ident(), options.path(), locations));
        List<Chore> house = new ArrayList<>(List.of(settings, space(), journal()));
        if (mover != null) {
            house.add(mover.chore());
        }
        if (!tasks.isEmpty()) {
            house.add(upkeep());
            threads.loop(
                    "archive-release",
                    List.of(
                            releases.chore(),
                            threads.chore(
                                    "cannot search for files without a copy",
                                    () -> isReleasingAgent() && stranded.step() ? 0 : STRANDED_MS)));
        }
        roster.start(house, this::watchChores);
        devices.start();
        recalls.start();
        answerUsers(asked);
        tasks.forEach(StoreTasks::start);
    }

    private List<Chore> watchChores(ArchiveStore store) {
        List<Chore> chores = new ArrayList<>();
        StoreReport report = reports.get(store);
        if (report != null) {
            AtomicBoolean begun = new AtomicBoolean();
            // A status written before the first attempt to lock the store would wrongly say that nobody archives.
            chores.add(threads.chore("cannot write the agent's status to " + store.location(), () -> {
                        begun.set(true);
                        // The store may have been mounted, or opened to others, since the start.
                        report.keepPrivate();
                        report.saveIfAllowed();
                        return STATUS_MS;
                    })
                    .after(STATUS_MS)
                    .alsoWhen(() -> !begun.get() && report.knowsRole()));
        }
        if (store.fsid() != volume.fsid()) {
            chores.add(threads.chore("cannot read the owner of " + store.location(), () -> {
                if (store.readOwner() == volume.fsid()) {
                    log.info(store.location() + " belongs to this volume now");
                    threads.renew();
                }
                return OWNER_MS;
            }));
        }
        return chores;
    }

    /** Looks up the files of the latest events each second, before they can be removed, and writes less often. */
    private Chore journal() {
        String failure = "cannot write the journal";
        AtomicLong writtenNanos = new AtomicLong(clock.nanoTime());
        Runnable job = threads.job("archive-journal", threads.chore(failure, () -> {
            context.journal().name();
            if (clock.nanoTime() - writtenNanos.get() >= TimeUnit.MILLISECONDS.toNanos(STATUS_MS)) {
                context.journal().write();
                writtenNanos.set(clock.nanoTime());
            }
            return 0;
        }));
        return threads.chore(failure, () -> {
            if (!log.events().isEmpty()) {
                job.run();
            }
            return NAMING_MS;
        });
    }

    private Chore upkeep() {
        Schedule schedule = new Schedule(context.until(() -> threads.isEnding() || !isReleasingAgent()));
        String failure = "cannot verify or prune the stores, will try again";
        Runnable job = threads.job("archive-upkeep", threads.chore(failure, () -> {
            schedule.step();
            return 0;
        }));
        return threads.chore(failure, () -> {
                    if (isReleasingAgent()) {
                        job.run();
                    }
                    return UPKEEP_MS;
                })
                .after(UPKEEP_MS);
    }

    private Chore space() throws FsException {
        SpaceMarks marks = new SpaceMarks(volume, clock);
        boolean mayRelease = !tasks.isEmpty() && !secondSite;
        OfferKeeper offers = new OfferKeeper(
                context,
                marks,
                tasks,
                () -> releases.work().isBusy() || devices.isReadingBack(),
                releaser::shortage,
                mayRelease,
                this::isReleasingAgent);
        return new SpaceWork(context, marks, offers, options, threads).chore();
    }

    private void answerUsers(MailboxThread asked) {
        AgentMailbox mailbox = volume.mailbox();
        if (mailbox == null) {
            return;
        }
        List<Answerer> answerers = new ArrayList<>(HistoryAnswers.of(context));
        answerers.add(new OwnFigures(context));
        answerers.add(new Explainer(
                context,
                store -> tasks.stream()
                        .anyMatch(own ->
                                own.store().id() == store.id() && own.work().isFailing())));
        AnswerService service = new AnswerService(mailbox, answerers, clock, log::problem);
        asked.run(mailbox, threads.counted("archive-ask", () -> {
            try (Workers workers = threads.workers("archive-answer", AnswerService.THREADS)) {
                service.serve(workers, threads::isEnding);
            }
        }));
    }

    /**
     * Finishes an orderly stop: completes the open packs, and then writes a last state into the catalog of each store.
     */
    private void saveLastStates() throws FsException, InterruptedException {
        long start = clock.nanoTime();
        BooleanSupplier late = () -> clock.nanoTime() - start >= LAST_STATE_NANOS;
        // A session that is stopped as it begins does not have its locks and histories yet.
        List<StoreTasks> untried = tasks.stream()
                .filter(store -> !store.isHeld()
                        && !store.work().isOthers()
                        && !store.work().isFailing())
                .toList();
        if (!untried.isEmpty()) {
            StoreSteps.Outcome<StoreTasks> _ = steps.run(
                    untried, StoreTasks::store, LAST_HANG_NANOS, late, store -> store.takeOver(store.work()::isOthers));
        }
        List<StoreTasks> held = tasks.stream().filter(StoreTasks::isHeld).toList();
        if (held.isEmpty()) {
            return;
        }
        while (devices.isWriting() && clock.nanoTime() - start < LAST_STATE_NANOS / 2) {
            clock.sleep(TimeUnit.MILLISECONDS.toNanos(options.pollMs()));
        }
        volume.sync();
        // Stores that are down would delay the stop by minutes. One whose last pass has failed may work again.
        List<StoreTasks> working = new ArrayList<>(held);
        working.removeIf(store -> !store.isHeld() || context.stores().isDown(store.store()));
        StoreRound round = new StoreRound(steps, LAST_HANG_NANOS, late);
        round.each(working, store -> {
            store.lastPass();
            return true;
        });
        round.inTurn(StoreTasks.writerFirst(working), store -> store.catalog().addState(store::lastPass, late));
        round.each(working, store -> store.finish(late));
        for (StoreTasks store : held) {
            IOException why = round.down().get(store);
            if (why != null) {
                log.problem("the store " + store.store().location() + " lacks the last changes: " + Reason.of(why));
            } else if (!working.contains(store) || round.incomplete().contains(store)) {
                log.problem("the catalog in " + store.store().location()
                        + " may lack the last changes; the next agent adds them");
            }
        }
        devices.saveCatalogs(late);
    }

    private boolean runOnce() throws FsException, IOException, InterruptedException {
        withEachReport(StoreReport::keepPrivate);
        SingleRun run = new SingleRun(context, options, threads, devices, tasks);
        boolean archived;
        try {
            archived = tasks.isEmpty() || run.archive(releases.work(), this::isReleasingAgent);
        } catch (IOException e) {
            withEachReport(StoreReport::save);
            throw e;
        }
        while (!tasks.isEmpty() && !threads.isEnding() && stranded.step()) {
            // Each step searches a batch of files for contents that are only in unusable stores.
        }
        boolean staged = recalls.runOnce();
        archived &= run.saveStatesOnDevices();
        threads.requireAlive();
        withEachReport(StoreReport::save);
        log.info(log.summary());
        return archived && staged && !threads.isEnding();
    }

    private void withEachReport(Consumer<StoreReport> step) throws FsException, InterruptedException {
        StoreSteps.Outcome<ArchiveStore> _ =
                steps.run(List.copyOf(reports.keySet()), store -> store, LAST_HANG_NANOS, () -> false, store -> {
                    step.accept(Objects.requireNonNull(reports.get(store)));
                    return true;
                });
    }

    /**
     * Ends the session, unlocks the stores and leaves the roster, so that another agent can take over at once. A store
     * that hangs stays locked.
     */
    @Override
    public void close() {
        threads.close();

        tasks.forEach(StoreTasks::stop);
        recalls.close();
        try {
            long hangNanos = threads.isRenewed() ? RENEWAL_HANG_NANOS : LAST_HANG_NANOS;
            long start = clock.nanoTime();
            BooleanSupplier late = () -> clock.nanoTime() - start >= 2 * LAST_HANG_NANOS;
            BooleanSupplier hangs = () -> stores.all().size() > 1
                    && stores.all().stream().anyMatch(store -> stores.stalledNanos(store) >= hangNanos);
            while (!threads.join(JOIN_POLL_MS) && clock.nanoTime() - start < LAST_HANG_NANOS && !hangs.getAsBoolean()) {
                // Wait for the threads to end, but not for those of a store that hangs.
            }
            StoreSteps.Outcome<StoreTasks> _ = steps.run(tasks, StoreTasks::store, hangNanos, late, store -> {
                store.close();
                return true;
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (FsException e) {
            throw new IllegalStateException("unexpected error of the volume while the stores were being unlocked", e);
        } finally {
            try {
                devices.close();
            } finally {
                roster.close();
            }
        }
    }
}
