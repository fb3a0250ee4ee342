package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveFiles.Waiting;

/**
 * Serves the programs that wait on one mount for offline contents. {@link #serve} by one thread; files are staged on
 * the threads of an executor, each file by one of them. Waits that are not taken up for lack of room are there at the
 * next look.
 */
public final class Stager {
    private static final int BLOCK = 4096;
    private static final int LIMIT = 4096;
    private static final int JOBS_MAX = 4096;
    private static final long PAUSE_NANOS = 5_000_000_000L;
    /** Between two polls whether an object was restored from cold storage, which takes minutes to hours. */
    private static final long COLD_NANOS = 30_000_000_000L;

    private final Volume volume;
    private final Staging staging;
    private final ExecutorService threads;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final Map<Long, StageJob> jobs = new ConcurrentHashMap<>();
    /** Files that the volume did not take, and when to try again. */
    private final Map<Long, Long> later = new ConcurrentHashMap<>();

    /** Files that wait for a restore from cold storage. */
    private final Set<Long> cold = ConcurrentHashMap.newKeySet();

    /** Files that were taken up, and those that are done with. */
    private final AtomicLong turns = new AtomicLong();

    private volatile long pausedUntilNanos;

    public Stager(Staging staging, ExecutorService threads) {
        this.staging = staging;
        this.volume = staging.volume;
        this.threads = threads;
        this.clock = staging.clock;
        this.log = staging.log;
        this.stop = staging.stop;
        this.pausedUntilNanos = clock.nanoTime();
    }

    /** Whether a file is being staged just now. */
    public boolean isStaging(long ino) {
        return jobs.containsKey(ino);
    }

    public boolean isIdle() {
        return jobs.isEmpty();
    }

    /** Grows whenever a file is taken up or done with. */
    public long turns() {
        return turns.get();
    }

    /**
     * Takes up whoever waits now.
     *
     * @return how many places are waited for
     * @throws FsException if the volume does not answer
     */
    public int serve() throws FsException {
        if (clock.nanoTime() - pausedUntilNanos < 0) {
            return 0;
        }
        int places = 0;
        Waiting last = new Waiting(0, 0, 0);
        while (true) {
            List<Waiting> waiting = volume.waiting(last.ino(), last.block(), LIMIT);
            if (waiting.isEmpty()) {
                if (places == 0) {
                    log.troubles().over(ArchiveTrouble.STAGING);
                    cold.forEach(log.troubles()::coldIsOver);
                    cold.clear();
                }
                return places;
            }
            for (Waiting one : waiting) {
                take(one.ino(), one.block() * BLOCK);
            }
            places += waiting.size();
            last = waiting.getLast();
        }
    }

    private void take(long ino, long offset) {
        Long notBefore = later.get(ino);
        StageJob known = jobs.get(ino);
        if (known != null) {
            known.want(offset);
        } else if ((notBefore == null || clock.nanoTime() - notBefore >= 0) && jobs.size() < JOBS_MAX) {
            later.remove(ino);
            StageJob job = new StageJob(staging, ino, offset);
            jobs.put(ino, job);
            turns.incrementAndGet();
            if (!goOn(job)) {
                jobs.remove(ino);
            }
        }
    }

    private void run(StageJob job) {
        boolean more = false;
        if (cold.remove(job.ino())) {
            log.troubles().coldIsOver(job.ino());
        }
        try {
            more = job.slice() == StageJob.Outcome.AGAIN && !stop.getAsBoolean();
            if (!more) {
                succeeded(job);
            }
        } catch (DamagedObjectException e) {
            lost(job.ino(), String.valueOf(e.getMessage()));
            fail(job.ino(), String.valueOf(e.getMessage()));
        } catch (ColdObjectException e) {
            log.troubles().over(ArchiveTrouble.STAGING, job.ino());
            log.troubles().waitsForCold(job.ino(), volume.name(job.ino()));
            cold.add(job.ino());
            later(job.ino(), COLD_NANOS);
        } catch (ObjectException e) {
            putOff(job.ino(), String.valueOf(e.getMessage()));
        } catch (IOException e) {
            pausedUntilNanos = clock.nanoTime() + PAUSE_NANOS;
            putOff(job.ino(), "the store does not answer: " + Reason.of(e));
        } catch (FsException e) {
            failed(job.ino(), e);
        } finally {
            if (!more || !goOn(job)) {
                jobs.remove(job.ino());
                turns.incrementAndGet();
            }
        }
    }

    private void succeeded(StageJob job) {
        log.troubles().over(ArchiveTrouble.STAGING, job.ino());
        String damage = job.damage();
        if (damage == null) {
            log.troubles().over(ArchiveTrouble.LOST, job.ino());
        } else {
            lost(job.ino(), damage);
        }
    }

    private void lost(long ino, String why) {
        log.troubles().over(ArchiveTrouble.STAGING, ino);
        log.troubles().report(ArchiveTrouble.LOST, ino, volume.name(ino) + ": " + why);
    }

    private boolean goOn(StageJob job) {
        try {
            threads.execute(() -> run(job));
            return true;
        } catch (RejectedExecutionException e) {
            // the agent is ending
            return false;
        }
    }

    private void failed(long ino, FsException e) {
        switch (e.errno()) {
            case ESTALE -> {
                // It has changed: whoever waits still is taken up again. Or it has lost its last name, and then it can
                // be opened no more.
                if (!volume.isOpenable(ino)) {
                    fail(ino, "it was removed");
                }
            }
            case ENOSPC, EDQUOT -> putOff(ino, "no space on the data device: " + Failures.line(e));
            default -> putOff(ino, Failures.line(e));
        }
    }

    /** For good: repeating would not help. */
    private void fail(long ino, String why) {
        try {
            int failed = volume.failWaiting(ino, 0, Long.MAX_VALUE & -BLOCK);
            log.count(AgentCount.WAITS_FAILED, failed);
            log.problem("cannot stage " + volume.name(ino) + ", "
                    + Counted.of(failed, "waiting operation fails", "waiting operations fail") + ": " + why);
        } catch (FsException e) {
            putOff(ino, Failures.line(e));
        }
    }

    private void later(long ino, long pauseNanos) {
        if (later.size() >= JOBS_MAX) {
            later.clear();
        }
        later.put(ino, clock.nanoTime() + pauseNanos);
    }

    private void putOff(long ino, String why) {
        later(ino, PAUSE_NANOS);
        String name = volume.name(ino);
        log.count(AgentCount.STAGES_PUT_OFF, 1);
        log.troubles().report(ArchiveTrouble.STAGING, ino, name + ": " + why);
        log.problem("staging of " + name + " is put off, who waits goes on waiting: " + why);
    }
}
