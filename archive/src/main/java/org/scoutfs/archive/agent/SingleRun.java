package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Implements {@code archive run --once}: does each kind of a session's work until none is left. */
final class SingleRun {
    /**
     * How long the run waits for the index of changes to advance. Mounts commit every ten seconds, but a dead mount
     * blocks the index until it is fenced.
     */
    private static final long INDEX_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ArchiveContext context;
    private final Volume volume;
    private final AgentOptions options;
    private final SessionThreads threads;
    private final Devices devices;
    private final List<StoreTasks> all;
    private final StoreSteps steps;
    private final StoreRound round;

    /** The number of files that have failed in the last pass for each store. */
    private final Map<StoreTasks, Long> left = new ConcurrentHashMap<>();

    private boolean complete = true;

    SingleRun(
            ArchiveContext context,
            AgentOptions options,
            SessionThreads threads,
            Devices devices,
            List<StoreTasks> all) {
        this.context = context;
        this.volume = context.volume();
        this.options = options;
        this.threads = threads;
        this.devices = devices;
        this.all = all;
        this.steps = new StoreSteps(context.stores(), threads);
        this.round = new StoreRound(steps, StoreSet.TIMEOUT_NANOS, () -> false);
    }

    /**
     * Archives all changed files, and then releases.
     *
     * @return whether all work was done
     * @throws IOException if a store is down; it is thrown after the other stores have got their files, and what can be
     *     released is
     */
    boolean archive(ReleaseWork releases, BooleanSupplier mayRelease)
            throws FsException, IOException, InterruptedException {
        // Lock the stores one by one, because the order matters to stores that share drives.
        round.inTurn(all, this::takeOver);
        boolean due;
        try {
            copyIntoAll();
            due = saveStatesAndReview(releases);
        } catch (IOException e) {
            if (mayRelease.getAsBoolean()) {
                releaseAfter(e, releases);
            }
            throw e;
        }
        if (releases.needsReview()) {
            complete &= awaitIndex(all.getFirst());
        }
        if (releases.review() || due) {
            // Archive again: the rules have changed, or files were moved to where other rules apply.
            copyIntoAll();
            saveStates();
            complete &= awaitIndex(all.getFirst());
            releases.review();
        }
        releases.release(true);
        return complete && round.incomplete().isEmpty();
    }

    /** A store that only refuses writes keeps no file online that it already has. */
    private static void releaseAfter(IOException failure, ReleaseWork releases) throws FsException {
        try {
            releases.review();
            releases.release(true);
        } catch (IOException e) {
            failure.addSuppressed(new IOException("no files were released", e));
        }
    }

    private boolean takeOver(StoreTasks store) throws FsException, IOException, InterruptedException {
        if (!store.takeOver(threads::isEnding)) {
            ArchiveStore locked = store.work().lockedStore();
            String shared = locked.id() == store.store().id()
                    ? ""
                    : ", which shares its drives with " + store.store().location();
            throw new IOException(
                    "another agent archives into " + locked.location() + shared + "; stop it, or use --stage-only");
        }
        return true;
    }

    private void copyIntoAll() throws FsException, InterruptedException {
        round.each(all, this::awaitIndex);
        // Each cartridge that fills up in this run needs a state of the catalog.
        round.inTurn(
                all.stream().filter(store -> devices.has(store.store())).toList(),
                store -> store.catalog().addState(() -> {}, threads::isEnding) || !threads.isEnding());
        round.each(all, store -> {
            left.put(store, store.pass(true));
            return true;
        });
    }

    /**
     * Reviews the marks of files while the catalogs are updated, as a running agent does.
     *
     * @return whether the review found files that now have to be copied into a store
     */
    private boolean saveStatesAndReview(ReleaseWork releases) throws FsException, IOException, InterruptedException {
        boolean allUp = round.down().isEmpty();
        FutureTask<Boolean> review = new FutureTask<>(() -> allUp && releases.review());
        threads.start("archive-review", review::run);
        try {
            saveStates();
        } catch (IOException e) {
            // The caller goes on to release files.
            boolean _ = Tasks.await(review);
            throw e;
        }
        return Tasks.await(review);
    }

    /** Archives the files that have changed during the run. */
    private void flushAll() throws FsException, InterruptedException {
        StoreSteps.Outcome<StoreTasks> _ = steps.run(
                all.stream().filter(StoreTasks::isWorking).toList(),
                StoreTasks::store,
                StoreSet.TIMEOUT_NANOS,
                () -> false,
                store -> {
                    left.put(store, 1L);
                    left.put(store, store.pass(true));
                    return true;
                });
    }

    /** Updates the catalog. This follows the copies into all stores, so that it has all their records. */
    private void saveStates() throws FsException, IOException, InterruptedException {
        round.inTurn(StoreTasks.writerFirst(all), store -> {
            boolean current = store.catalog().addState(this::flushAll, threads::isEnding);
            store.catalog().merge();
            return current;
        });
        round.each(all, store -> store.finish(threads::isEnding) && left.getOrDefault(store, 0L) == 0);
        List<IOException> failures = List.copyOf(round.down().values());
        if (!failures.isEmpty()) {
            failures.subList(0, failures.size() - 1)
                    .forEach(why -> context.log().problem(Reason.of(why)));
            throw failures.getLast();
        }
    }

    /**
     * Waits until the index of changes lists everything that was committed before the agent started. The index ends
     * before the oldest open transaction of any mount. Beginning the history has opened a transaction on this mount
     * that is later than all those commits, and writing a new token reveals its seq.
     *
     * @return false if the wait has timed out
     */
    private boolean awaitIndex(StoreTasks store) throws FsException, IOException, InterruptedException {
        store.work().history().confirm();
        long seq = volume.changeSeq(Volume.ROOT);
        long start = context.clock().nanoTime();
        while (Long.compareUnsigned(volume.stableSeq(), seq) < 0 && !threads.isEnding()) {
            if (context.clock().nanoTime() - start >= INDEX_NANOS) {
                context.log()
                        .problem("another mount has not committed for two minutes, so later changes cannot be found:"
                                + " see 'scoutfs status'");
                return false;
            }
            threads.pause(options.pollMs());
        }
        return true;
    }

    /**
     * Writes states that include this run's releases and stages to the media. Otherwise the next run would load a
     * medium just for that. Returns whether all states were written.
     */
    boolean saveStatesOnDevices() throws FsException, InterruptedException {
        boolean saved = true;
        for (StoreTasks store : all) {
            if (devices.has(store.store())) {
                volume.sync();
                saved &= store.catalog().addState(() -> {}, threads::isEnding);
            }
        }
        for (StoreTasks store : all.stream().anyMatch(one -> devices.has(one.store())) ? all : List.<StoreTasks>of()) {
            saved &= store.catalog().copyStates(threads::isEnding);
        }
        return devices.awaitCatalogs() && saved;
    }
}
