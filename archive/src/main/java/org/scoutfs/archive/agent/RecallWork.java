package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.Workers;
import org.scoutfs.archive.stage.StageQueue;
import org.scoutfs.archive.stage.Stager;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * A session's staging. {@code archive-wait} polls for programs that wait, and {@code archive-stage} threads serve them;
 * {@code archive-queue} follows the requests of users, and {@code archive-request} threads serve those.
 */
final class RecallWork implements AutoCloseable {
    /** While a program waits, polls are at least so many times closer. */
    private static final int BUSY = 10;

    private static final long QUEUE_MS = 1000;
    private static final long FAILED_MS = 10_000;

    /** Between two questions whether another agent has the lock. Requests to buckets are billed. */
    private static final long BUCKET_LOCK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long DIRECTORY_LOCK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Volume volume;
    private final AgentOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final SessionThreads threads;
    private final Workers stages;
    private final Workers requests;
    private final Stager stager;
    private final StageQueue queue;
    private final TapeWork tape;
    private final List<ArchiveStore> own;
    private final BooleanSupplier holdsLock;

    /** What the thread of the queue has last found out about the lock, and until when that is believed. */
    private boolean lockedByOther;

    private long lockKnownUntilNanos;

    /**
     * @param own the stores of this volume, by their ids
     * @param holdsLock whether this agent archives into the first of them
     */
    RecallWork(
            Staging staging,
            List<ArchiveStore> own,
            BooleanSupplier holdsLock,
            TapeWork tape,
            AgentOptions options,
            SessionThreads threads) {
        this.tape = tape;
        this.volume = staging.volume();
        this.clock = staging.clock();
        this.log = staging.log();
        this.options = options;
        this.threads = threads;
        this.own = own;
        this.holdsLock = holdsLock;
        this.lockKnownUntilNanos = clock.nanoTime();
        int requestThreads = Math.max(1, options.stages() / 2);
        this.stages = threads.workers("archive-stage", options.stages());
        this.requests = threads.workers("archive-request", requestThreads);
        this.stager = new Stager(staging, stages, options.recalls());
        this.queue = new StageQueue(staging, stager, requests, requestThreads, this::servesQueue, tape.order());
    }

    /** Whether a file is being staged just now, for a program or a request. */
    boolean isStaging(long ino) {
        return stager.isStaging(ino);
    }

    /** Serves until the session ends. */
    void start() {
        threads.start("archive-wait", this::serveWaiting);
        threads.start("archive-queue", this::serveQueue);
    }

    /** Serves the queue, and programs until none waits. @return whether all that was asked for is staged */
    boolean once() throws FsException, InterruptedException {
        AtomicBoolean drained = new AtomicBoolean();
        AtomicBoolean complete = new AtomicBoolean();
        long putOff = log.get(AgentCount.STAGES_PUT_OFF);
        threads.start("archive-queue", () -> {
            complete.set(drain());
            drained.set(true);
            threads.wake();
            // programs that wait for tape are served through the queue
            while (tape.hasDrives() && !threads.isEnding()) {
                threads.pause(QUEUE_MS);
                if (!drain() && tape.order().size() > 0) {
                    log.count(AgentCount.STAGES_PUT_OFF, 1);
                }
            }
        });
        while (!threads.isEnding()) {
            boolean over = drained.get();
            if (over && log.get(AgentCount.STAGES_PUT_OFF) != putOff) {
                return false;
            }
            if (stager.serve() == 0 && stager.isIdle() && over) {
                break;
            }
            threads.pause(options.pollMs(), () -> drained.get() != over);
        }
        return complete.get() && log.get(AgentCount.STAGES_PUT_OFF) == putOff;
    }

    private boolean drain() throws InterruptedException {
        boolean drained = attempt(queue::drain, false);
        return tape.awaitRecalls() && drained;
    }

    private void serveWaiting() throws InterruptedException {
        long pauseMs = options.pollMs();
        long turns = 0;
        while (!threads.isEnding()) {
            int places = 0;
            try {
                places = stager.serve();
            } catch (FsException e) {
                if (!volume.isAlive()) {
                    threads.end();
                    return;
                }
                log.problem("cannot ask who waits: " + Failures.line(e));
            }
            // A program that has got its files waits for the next one when it has read them. So polls come soon after
            // each recall, and then less often: a program waits for a poll a fifth of the time that it has worked.
            long max = Math.max(1, places > 0 ? options.pollMs() / BUSY : options.pollMs());
            long turnsNow = stager.turns();
            pauseMs = turnsNow != turns ? 1 : Math.min(max, pauseMs + 1 + pauseMs / 5);
            turns = turnsNow;
            threads.pause(pauseMs);
        }
    }

    private void serveQueue() throws InterruptedException {
        while (!threads.isEnding()) {
            if (!attempt(queue::round, true)) {
                threads.pause(Math.max(QUEUE_MS, options.pollMs()));
            }
        }
    }

    @FunctionalInterface
    private interface Step {
        boolean run() throws FsException, IOException, InterruptedException;
    }

    /** @return false if it has failed */
    private boolean attempt(Step step, boolean pausesAfterFailure) throws InterruptedException {
        try {
            return step.run();
        } catch (FsException e) {
            if (volume.isAlive()) {
                log.problem("cannot serve the stage requests of users: " + Failures.line(e));
            }
        } catch (IOException e) {
            log.problem("cannot serve the stage requests of users: " + Reason.of(e));
        }
        threads.pause(pausesAfterFailure ? FAILED_MS : 0);
        return false;
    }

    /**
     * The agent with the lock serves the queue; while there is none, all do, which only wastes work. The lock of a
     * store that is lent is held by an agent of another volume, and does not count.
     */
    private boolean servesQueue() {
        if (own.isEmpty() || holdsLock.getAsBoolean()) {
            return true;
        }
        ArchiveStore store = own.getFirst();
        if (clock.nanoTime() - lockKnownUntilNanos >= 0) {
            try {
                lockedByOther = store.isLocked();
            } catch (IOException e) {
                // other stores may work
                lockedByOther = false;
            }
            lockKnownUntilNanos =
                    clock.nanoTime() + (store.storage().directory() == null ? BUCKET_LOCK_NANOS : DIRECTORY_LOCK_NANOS);
        }
        return !lockedByOther;
    }

    @Override
    public void close() {
        stages.shutdown();
        requests.shutdown();
    }
}
