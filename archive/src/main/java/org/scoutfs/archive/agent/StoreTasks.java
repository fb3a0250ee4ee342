package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.BatchCopies;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * The loops of a session for one store. {@code archive-store} archives, with threads that copy the contents for it.
 * {@code archive-catalog} saves names and attributes, and has another thread merge the segments. These threads never
 * work for another store.
 */
final class StoreTasks {
    /** How long the catalog waits for the archivers to complete their packs before it writes a state. */
    private static final long FLUSH_MS = 10_000;

    /** The number of polls in each interval while no file changes. */
    private static final int IDLE_POLLS = 5;

    private static final long CATALOG_POLL_MS = 1000;
    private static final long FIRST_STANDBY_MS = 5000;

    /** How long the last pass after a stop request may keep copying files. */
    private static final long LAST_COPIES_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ArchiveContext context;
    private final AgentOptions options;
    private final SessionThreads threads;
    private final ArchiveStore store;
    private final RosterWork roster;
    private final Workers copies;
    private final StoreWork work;
    private final CatalogWork catalog;

    /** The tasks of all stores. A state of the catalog has the records of all stores, so it waits for their packs. */
    private final List<StoreTasks> all;

    /**
     * Held during a pass of the archiver. It is needed because the last pass runs on a different thread than the
     * earlier ones.
     */
    private final ReentrantLock passLock = new ReentrantLock();

    /**
     * The number of times that a catalog has asked the archiver to complete its open packs. {@code flushesDone} counts
     * the requests that are served.
     */
    private final AtomicLong flushesAsked = new AtomicLong();

    private volatile long flushesDone;

    /** The last pause before another attempt to lock a bucket; 0 if it is not locked by another process. */
    private long standbyMs;

    /** Whether programs waited for space when the last pass began. */
    private volatile boolean hurried;

    private volatile BooleanSupplier copiesStop;

    StoreTasks(
            Staging staging,
            ArchiveStore store,
            RosterWork roster,
            Devices devices,
            AgentOptions options,
            SessionThreads threads,
            List<StoreTasks> all) {
        this.all = all;
        this.roster = roster;
        this.context = staging.context();
        this.options = options;
        this.threads = threads;
        this.store = store;
        this.copiesStop = threads::isEnding;
        this.copies = threads.workers("archive-copy", options.copies());
        History history = new History(context.volume(), store, context.stores().host(), roster.watch(store)::noteWrite);
        CopyOptions copying = new CopyOptions(
                () -> context.stores().settings().value(Setting.SETTLE), options.once(), options.copies());
        Staging own = staging.until(() -> copiesStop.getAsBoolean());
        Archiver archiver = devices.has(store)
                ? new Archiver(
                        own,
                        store,
                        history,
                        copying,
                        copies,
                        files -> devices.writer(store, files, copies, this::isHeld))
                : new Archiver(own, store, history, copying, copies, threads::wake);
        this.work = new StoreWork(context, store, roster, history, archiver, devices.states(store));
        this.catalog = new CatalogWork(
                context,
                work,
                devices.states(store),
                new StoreSteps(context.stores(), threads),
                options.catalogMs(),
                all);
    }

    ArchiveStore store() {
        return store;
    }

    StoreWork work() {
        return work;
    }

    CatalogWork catalog() {
        return catalog;
    }

    /** Whether this agent is the one that archives into the store. */
    boolean isHeld() {
        return work.isHeld();
    }

    /** Whether another agent archives into the store, and this agent could copy files for it. */
    boolean isStandingBy() {
        return work.isPeers()
                && roster.watch(store).isProved()
                && !work.isFailing()
                && !store.layout().needsDrives()
                && !context.stores().isRetiring(store);
    }

    /**
     * Copies a batch of files for the agent that archives. Returns the inode numbers of the files that have got their
     * records.
     */
    Set<Long> copy(Batch batch, Staging staging) throws FsException, IOException, InterruptedException {
        return BatchCopies.run(batch, staging, store, copies, options.copies());
    }

    /** Whether this agent archives into the store, and the store is neither failing nor down. */
    boolean isWorking() {
        return work.isHeld() && !work.isFailing() && !context.stores().isDown(store);
    }

    /** Starts the loops of this store. */
    void start() {
        Chore archiving =
                threads.chore("the store " + store.location() + " cannot be used, will try again", this::archive);
        threads.loop("archive-store", List.of(archiving.alsoWhen(this::isPassDue)));
        String failure = "the catalog of names in " + store.location() + " is not up to date";
        Runnable merge = threads.job("archive-merge", threads.chore(failure, () -> {
            catalog.merge();
            return 0;
        }));
        threads.loop("archive-catalog", failure, () -> keepCatalog(merge));
    }

    private boolean isPassDue() {
        return work.hasRoleChanged()
                || isWorking()
                        && (flushesAsked.get() != flushesDone
                                || work.lacksSettings()
                                || work.archiver().isDue()
                                || context.pressure().isUrgent() && !hurried);
    }

    private long archive() throws FsException, IOException, InterruptedException {
        long asked = flushesAsked.get();
        hurried = context.pressure().isUrgent();
        try {
            pass(asked != flushesDone || hurried);
            work.succeeded();
        } catch (IOException e) {
            work.failed(e);
            work.probe();
            throw e;
        } catch (FsException e) {
            if (context.volume().isAlive()) {
                work.failed(new IOException("the volume fails: " + Failures.reason(e), e));
            }
            throw e;
        } finally {
            flushesDone = asked;
            threads.wake();
        }
        if (work.isLockedOut() && store.storage().isRemote()) {
            // The holder may be this agent's last session, which ends with its last upload.
            standbyMs = Math.clamp(2 * standbyMs, FIRST_STANDBY_MS, StoreWork.BUCKET_STANDBY_MS);
            return standbyMs;
        }
        standbyMs = 0;
        long pauseMs = hurried && isHeld() ? Math.min(options.intervalMs(), options.pollMs()) : options.intervalMs();
        // A poll takes cluster locks from the hosts that write. While none does, it is cheap.
        long idleMs = Math.min(pauseMs, Math.max(options.pollMs(), options.intervalMs() / IDLE_POLLS));
        return work.archiver().isBehind() ? 0 : isHeld() && work.archiver().isIdle() ? idleMs : pauseMs;
    }

    /** Runs {@link StoreWork#pass}, after any other pass for this store has ended. */
    long pass(boolean flush) throws FsException, IOException, InterruptedException {
        passLock.lock();
        try {
            return work.pass(flush);
        } finally {
            passLock.unlock();
        }
    }

    private long keepCatalog(Runnable merge) throws InterruptedException {
        threads.pause(options.catalogMs(), this::isHeld);
        long archived = context.log().get(AgentCount.FILES_ARCHIVED);
        if (!threads.isEnding() && catalog.poll(this::awaitFlush, threads::isEnding)) {
            merge.run();
        }
        // Each pass of an archiver ends with a wake, so the new records are read at once.
        threads.pause(
                Math.min(CATALOG_POLL_MS, options.catalogMs()),
                () -> context.log().get(AgentCount.FILES_ARCHIVED) != archived);
        return 0;
    }

    private void awaitFlush() throws InterruptedException {
        Map<StoreTasks, Long> asked = new LinkedHashMap<>();
        all.forEach(tasks -> asked.put(tasks, tasks.flushesAsked.incrementAndGet()));
        threads.wake();
        threads.pause(
                FLUSH_MS,
                () -> asked.entrySet().stream()
                        .allMatch(flush -> flush.getKey().flushesDone >= flush.getValue()
                                || !flush.getKey().isWorking()));
    }

    /** Completes the open packs in a last, short pass. This is the first step of an orderly stop. */
    void lastPass() throws FsException, IOException, InterruptedException {
        passLock.lock();
        try {
            long start = context.clock().nanoTime();
            copiesStop = () -> context.clock().nanoTime() - start >= LAST_COPIES_NANOS;
            if (!context.stores().isRetiring(store)) {
                work.archiver().pass(true);
            }
        } finally {
            passLock.unlock();
        }
    }

    /**
     * Sorts stores so that the first one should write the state that the others copy: the one that has read versions
     * which no state has yet, and else a directory.
     */
    static List<StoreTasks> writerFirst(List<StoreTasks> some) {
        List<StoreTasks> fresh =
                some.stream().filter(tasks -> tasks.catalog.hasFreshVersions()).toList();
        return some.stream()
                .sorted(Comparator.comparing((StoreTasks tasks) -> !fresh.contains(tasks))
                        .thenComparing(tasks -> tasks.store.storage().isRemote()))
                .toList();
    }

    /**
     * Copies the last states from the other stores, and saves the position. Returns whether the catalog is up to date.
     */
    boolean finish(BooleanSupplier late) throws FsException, IOException, InterruptedException {
        boolean current = catalog.copyStates(late);
        work.finish();
        return current;
    }

    /**
     * Tries to become the agent that archives into the store, for a single run or after a stop request.
     *
     * @param until ends the wait for an agent that may be dead
     */
    boolean takeOver(BooleanSupplier until) throws FsException, IOException, InterruptedException {
        roster.awaitRole(store, until);
        passLock.lock();
        try {
            return work.acquireLock();
        } finally {
            passLock.unlock();
        }
    }

    /** Stops the running copies and their threads. */
    void stop() {
        copiesStop = () -> true;
        copies.shutdown();
    }

    /** Waits for the running pass to end, and then unlocks the store. It blocks if the store hangs. */
    void close() throws InterruptedException {
        passLock.lock();
        try {
            recordLastBatch();
        } finally {
            try {
                catalog.close();
                work.close();
            } finally {
                passLock.unlock();
            }
        }
    }

    /**
     * Sets the records of the files last written to tape, if the session is being renewed. Such a session has no last
     * pass, and files without records would be written again.
     */
    private void recordLastBatch() throws InterruptedException {
        try {
            // A store that has failed in the last pass may have confirmed a batch since.
            if (threads.isRenewed()
                    && store.layout().needsDrives()
                    && isHeld()
                    && !context.stores().isDown(store)) {
                work.archiver().recordConfirmed();
            }
        } catch (FsException | IOException e) {
            context.log()
                    .problem("cannot record the last batch of files, so it will be written again into "
                            + store.location() + ": " + Reason.of(e));
        }
    }
}
