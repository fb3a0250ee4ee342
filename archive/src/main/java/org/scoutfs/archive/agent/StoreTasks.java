package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.BatchCopies;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.movers.Batch;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.threads.Workers;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * The tasks of a session for one store: {@code archive-store} archives, with {@code archive-copy} threads for the
 * contents; {@code archive-catalog} keeps names and attributes; {@code archive-merge} merges the catalog. No other
 * store has any part in these threads.
 */
final class StoreTasks {
    /** How long a state of the catalog waits for the archivers. */
    private static final long FLUSH_MS = 10_000;

    /** After a stop, files are still copied for so long. */
    private static final long LAST_COPIES_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final ArchiveContext context;
    private final AgentOptions options;
    private final SessionThreads threads;
    private final ArchiveStore store;
    private final Workers copies;
    private final StoreWork work;
    private final CatalogWork catalog;

    /** Is held during a pass. The last one runs on another thread than those before. */
    private final ReentrantLock passing = new ReentrantLock();

    /** How often a catalog has asked for a pass that completes the packs, and up to which such passes are done. */
    private final AtomicLong flushesAsked = new AtomicLong();

    private volatile long flushesDone;
    private volatile boolean mergeDue;

    /** Whether programs waited for space when the last pass began. */
    private volatile boolean hurried;

    private volatile BooleanSupplier copiesStop;

    StoreTasks(Staging staging, ArchiveStore store, Devices devices, AgentOptions options, SessionThreads threads) {
        this.context = staging.context();
        this.options = options;
        this.threads = threads;
        this.store = store;
        this.copiesStop = threads::isEnding;
        this.copies = threads.workers("archive-copy", options.copies());
        History history = new History(context.volume(), store, context.stores().host());
        long settleSeconds = options.defaults(context.stores().settings()).settleSeconds();
        CopyOptions copying = new CopyOptions(settleSeconds, options.once(), options.copies());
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
        this.work = new StoreWork(context, store, history, archiver);
        this.catalog = new CatalogWork(context, work, devices.states(store));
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

    /**
     * Whether another agent archives into the store, and this one could. Their lock shows that it is the same place.
     */
    boolean isStandingBy() {
        return work.isLockedOut()
                && !work.isFailing()
                && !store.layout().needsDrives()
                && !context.stores().isRetiring(store);
    }

    /** Copies files for the agent that archives, and returns those that have got their records. */
    Set<Long> copy(Batch batch, Staging staging) throws FsException, IOException, InterruptedException {
        return BatchCopies.run(batch, staging, store, copies, options.copies());
    }

    /** Whether the store can be expected to do what it is asked now. */
    boolean isWorking() {
        return work.isHeld() && !work.isFailing() && !context.stores().isDown(store);
    }

    /** @param all the tasks of all stores: a state has the records of each, so it waits for their packs */
    void start(List<StoreTasks> all) {
        threads.loop(
                "archive-store",
                "the store " + store.location() + " cannot be used, will try again",
                this::archive,
                () -> isWorking()
                        && (flushesAsked.get() != flushesDone
                                || work.archiver().isDue()
                                || context.pressure().isUrgent() && !hurried));
        if (options.catalogMs() > 0) {
            String failure = "the catalog of names in " + store.location() + " is not up to date";
            threads.loop("archive-catalog", failure, () -> keepCatalog(all));
            threads.loop("archive-merge", failure, this::merge, () -> mergeDue);
        }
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
                work.failed(new IOException("the volume fails: " + Failures.line(e), e));
            }
            throw e;
        } finally {
            flushesDone = asked;
            threads.wake();
        }
        if (work.isLockedOut() && store.storage().isRemote()) {
            return StoreWork.BUCKET_STANDBY_MS;
        }
        long pauseMs = hurried && isHeld() ? Math.min(options.intervalMs(), options.pollMs()) : options.intervalMs();
        return work.archiver().isBehind() ? 0 : pauseMs;
    }

    /** As {@link StoreWork#pass}. */
    long pass(boolean flush) throws FsException, IOException, InterruptedException {
        passing.lock();
        try {
            return work.pass(flush);
        } finally {
            passing.unlock();
        }
    }

    private long keepCatalog(List<StoreTasks> all) throws InterruptedException {
        threads.pause(options.catalogMs(), this::isHeld);
        if (!threads.isEnding()) {
            catalog.turn(() -> awaitFlush(all), threads::isEnding);
            mergeDue = true;
            threads.wake();
        }
        return isHeld() ? options.catalogMs() : 0;
    }

    private long merge() {
        if (mergeDue) {
            mergeDue = false;
            catalog.merge();
        }
        return Long.MAX_VALUE;
    }

    private void awaitFlush(List<StoreTasks> all) throws InterruptedException {
        Map<StoreTasks, Long> asked = new HashMap<>();
        all.forEach(tasks -> asked.put(tasks, tasks.flushesAsked.incrementAndGet()));
        threads.wake();
        threads.pause(
                FLUSH_MS,
                () -> asked.entrySet().stream()
                        .allMatch(flush -> flush.getKey().flushesDone >= flush.getValue()
                                || !flush.getKey().isWorking()));
    }

    /** The first step of an orderly stop: the packs are completed. */
    void lastPass() throws FsException, IOException, InterruptedException {
        passing.lock();
        try {
            long start = context.clock().nanoTime();
            copiesStop = () -> context.clock().nanoTime() - start >= LAST_COPIES_NANOS;
            if (!context.stores().isRetiring(store)) {
                work.archiver().pass(true);
            }
        } finally {
            passing.unlock();
        }
    }

    /** The second step: the catalog gets what the volume has now. Returns whether it is current. */
    boolean lastState(BooleanSupplier late) throws FsException, IOException, InterruptedException {
        boolean current = options.catalogMs() == 0 || catalog.turn(this::lastPass, late);
        work.history().confirmPosition(true);
        return current;
    }

    /** Ends the copies. */
    void stop() {
        copiesStop = () -> true;
        copies.shutdown();
    }

    /** Gives the lock up when no pass runs any more. It waits for the store. */
    void close() throws InterruptedException {
        passing.lock();
        try {
            recordLastBatch();
        } finally {
            try {
                catalog.close();
                work.close();
            } finally {
                passing.unlock();
            }
        }
    }

    /** A session that is renewed has no last pass. Without their records, the files of a batch go to tape again. */
    private void recordLastBatch() throws InterruptedException {
        try {
            if (threads.isRenewed() && store.layout().needsDrives() && isWorking()) {
                work.archiver().recordConfirmed();
            }
        } catch (FsException | IOException e) {
            context.log().problem("the last batch is written again into " + store.location() + ": " + Reason.of(e));
        }
    }
}
