package org.scoutfs.archive.agent;

import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.space.BatchRecalls;
import org.scoutfs.archive.space.ProgramRecalls;
import org.scoutfs.archive.space.RecallQueue;
import org.scoutfs.archive.space.RequestedRecalls;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;

/**
 * The staging work of a session. The thread {@code archive-wait} polls for waiting programs, {@code archive-queue}
 * polls for the stage requests of users, and the {@code archive-stage} threads run the jobs of the {@link RecallQueue}.
 */
final class RecallWork implements AutoCloseable {
    /** While a program waits, the poll interval is divided by at least this factor. */
    private static final int BUSY_POLL_FACTOR = 10;

    /** Each poll lists all waits, so the pause after it lasts a millisecond for so many of them. */
    private static final int WAITS_PER_PAUSE_MS = 50;

    /** The pause between two polls for stage requests. A poll reads the mount's cache, and takes no cluster lock. */
    private static final long QUEUE_MS = 100;

    private static final String REQUESTS_FAIL = "cannot serve the stage requests of users";

    private final StoreSet stores;
    private final AgentOptions options;
    private final AgentLog log;
    private final SessionThreads threads;
    private final Workers stages;
    private final RecallQueue queue;
    private final ProgramRecalls programs;
    private final RequestedRecalls requests;
    private final Devices devices;

    /**
     * The current pause between two polls for waiting programs. Only the thread that polls uses it and {@code turns}.
     */
    private long pauseMs;

    private long turns;

    /** @param servesRequests whether this agent serves the stage requests now */
    RecallWork(
            Staging staging,
            BooleanSupplier servesRequests,
            Devices devices,
            AgentOptions options,
            SessionThreads threads) {
        this.stores = staging.stores();
        this.devices = devices;
        this.log = staging.log();
        this.options = options;
        this.threads = threads;
        this.pauseMs = options.pollMs();
        RecallQueue.Capacity capacity = new RecallQueue.Capacity(options.stages(), Math.max(1, options.stages() / 2));

        this.stages = threads.workers("archive-stage", capacity.threads(stores));
        this.queue = new RecallQueue(staging, stages, capacity, devices.lane());
        this.programs = new ProgramRecalls(queue, options.recalls());
        this.requests = new RequestedRecalls(queue, servesRequests);
    }

    /** Whether a file is being staged just now, for a program or a request. */
    boolean isStaging(long ino) {
        return programs.isStaging(ino);
    }

    /** Stages a batch of requested files for another agent. Returns the inode numbers of the files that were staged. */
    Set<Long> stage(Batch batch, BooleanSupplier stop) throws FsException, InterruptedException {
        return BatchRecalls.run(batch, queue, stop);
    }

    /** Starts the threads that serve waiting programs and stage requests until the session ends. */
    void start() {
        threads.loop("archive-wait", "cannot find out which programs wait for offline files", this::servePrograms);
        threads.loop("archive-queue", REQUESTS_FAIL, () -> requests.round() ? 0 : Math.max(QUEUE_MS, options.pollMs()));
    }

    /**
     * Serves all stage requests, and serves programs until none is waiting. Returns whether all files that were asked
     * for are staged.
     */
    boolean runOnce() throws FsException, InterruptedException {
        AtomicBoolean drained = new AtomicBoolean();
        AtomicBoolean complete = new AtomicBoolean();
        long putOff = log.get(AgentCount.STAGES_PUT_OFF);
        threads.start("archive-queue", () -> {
            complete.set(drain());
            drained.set(true);
            threads.wake();
            // Keep serving requests, because a program that waits for a file on tape is served through one.
            while (stores.all().stream().anyMatch(devices::has) && !threads.isEnding()) {
                threads.pause(QUEUE_MS);
                if (!drain() && devices.hasRecalls()) {
                    log.count(AgentCount.STAGES_PUT_OFF, 1);
                }
            }
        });
        while (!threads.isEnding()) {
            boolean over = drained.get();
            if (over && log.get(AgentCount.STAGES_PUT_OFF) != putOff) {
                return false;
            }
            if (programs.serve() == 0 && programs.isIdle() && over) {
                break;
            }
            threads.pause(options.pollMs(), () -> drained.get() != over);
        }
        return complete.get() && log.get(AgentCount.STAGES_PUT_OFF) == putOff;
    }

    private boolean drain() throws InterruptedException {
        boolean drained = false;
        try {
            drained = requests.drain();
        } catch (FsException e) {
            if (!threads.isEnding()) {
                log.problem(REQUESTS_FAIL + ": " + Failures.reason(e));
            }
        }
        return devices.awaitRecalls() && drained;
    }

    /**
     * Serves the waiting programs once, and returns the milliseconds until the next poll. A program often needs its
     * next file as soon as it has read the last one. So the pause is short after each recall and then grows: a program
     * waits for a poll about a fifth of the time that it has worked.
     */
    private long servePrograms() throws FsException {
        int waits = programs.serve();
        long max = Math.max(1, waits > 0 ? options.pollMs() / BUSY_POLL_FACTOR : options.pollMs());
        long turnsNow = programs.activityCount();
        pauseMs = turnsNow != turns ? 1 : Math.min(max, pauseMs + 1 + pauseMs / 5);
        turns = turnsNow;
        return Math.max(pauseMs, waits / WAITS_PER_PAUSE_MS);
    }

    @Override
    public void close() {
        stages.shutdown();
    }
}
