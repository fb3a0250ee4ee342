package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
import org.scoutfs.archive.store.OnTapeException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveFiles.Waiting;

/**
 * Serves the programs that wait on one mount for offline contents. {@link #serve} by one thread; files are staged on
 * the threads of an executor, each file by one of them, and users take turns. Waits that are not taken up for lack of
 * room are there at the next look.
 */
public final class Stager {
    private static final int BLOCK = 4096;
    private static final int LIMIT = 4096;
    private static final int JOBS_MAX = 4096;
    /** So many of a user's files are taken up although others have used up {@link #JOBS_MAX}. */
    private static final int USER_JOBS = 16;

    private static final long ADVICE_NANOS = 60_000_000_000L;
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

    private final Turns<Recall> ready = new Turns<>();
    private final ReadAhead readAhead;
    private final boolean recalls;
    private volatile long pausedUntilNanos;
    private long nextAdviceNanos;

    /** @param first whether the job has not run yet */
    private record Recall(StageJob job, int uid, boolean first) {}

    public Stager(Staging staging, ExecutorService threads) {
        this(staging, threads, true);
    }

    /** @param recalls false: a wait for a file without a stage request ends with ENODATA */
    public Stager(Staging staging, ExecutorService threads, boolean recalls) {
        this.recalls = recalls;
        this.readAhead = new ReadAhead(staging, this::isStaging);
        this.nextAdviceNanos = staging.clock.nanoTime();
        this.staging = staging;
        this.volume = staging.volume;
        this.threads = threads;
        this.clock = staging.clock;
        this.log = staging.log;
        this.stop = staging.stop;
        this.pausedUntilNanos = clock.nanoTime();
    }

    /** Whether a file is being staged just now, for a program or for a request. */
    public boolean isStaging(long ino) {
        return isRecalling(ino) || staging.requested.contains(ino);
    }

    boolean isRecalling(long ino) {
        return jobs.containsKey(ino) || readAhead.isInFlight(ino);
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
            take(waiting);
            places += waiting.size();
            last = waiting.getLast();
        }
    }

    private void take(List<Waiting> waiting) throws FsException {
        Map<Long, Long> offsets = new LinkedHashMap<>();
        for (Waiting one : waiting) {
            Long notBefore = later.get(one.ino());
            StageJob known = jobs.get(one.ino());
            if (known != null) {
                known.want(one.block() * BLOCK);
            } else if ((notBefore == null || clock.nanoTime() - notBefore >= 0) && !readAhead.isInFlight(one.ino())) {
                offsets.putIfAbsent(one.ino(), one.block() * BLOCK);
            }
        }
        if (!recalls) {
            for (long ino : unrequested(offsets.keySet())) {
                offsets.remove(ino);
                refuse(ino);
            }
        }
        if (offsets.isEmpty()) {
            return;
        }
        Map<Long, Integer> uids = new HashMap<>();
        for (WaitingProgram program : volume.waitingPrograms(List.copyOf(offsets.keySet()))) {
            uids.putIfAbsent(program.ino(), program.uid());
        }
        offsets.forEach((ino, offset) -> start(ino, offset, uids.getOrDefault(ino, 0)));
    }

    private void start(long ino, long offset, int uid) {
        if (jobs.size() < JOBS_MAX || ready.size(uid) < USER_JOBS) {
            later.remove(ino);
            StageJob job = new StageJob(staging, ino, offset);
            jobs.put(ino, job);
            turns.incrementAndGet();
            if (!goOn(new Recall(job, uid, true))) {
                jobs.remove(ino);
            }
        }
    }

    private List<Long> unrequested(Set<Long> inos) throws FsException {
        List<Long> unrequested = new ArrayList<>(inos);
        unrequested.removeIf(this::isStaging);
        VolumeIndexes indexes = staging.indexes();
        if (indexes != null) {
            Set<Long> requested = new HashSet<>();
            for (FileFacts file : indexes.facts(unrequested, false, (_, _) -> {})) {
                if (!file.marks(IndexMark.Kind.STAGE).isEmpty()) {
                    requested.add(file.ino());
                }
            }
            unrequested.removeAll(requested);
        }
        return unrequested;
    }

    private void refuse(long ino) throws FsException {
        int refused = volume.refuseWaiting(ino);
        log.count(AgentCount.WAITS_REFUSED, refused);
        turns.incrementAndGet();
        if (refused > 0 && clock.nanoTime() - nextAdviceNanos >= 0) {
            nextAdviceNanos = clock.nanoTime() + ADVICE_NANOS;
            log.problem(volume.name(ino) + " is offline, and a program has got \"" + Errno.ENODATA.text()
                    + "\" for it because of --no-recall (" + Counted.of(log.get(AgentCount.WAITS_REFUSED), "operation")
                    + " so far): use 'scoutfs archive stage' on files before they are read or changed");
        }
    }

    private void run(Recall recall) {
        StageJob job = recall.job;
        boolean more = false;
        if (cold.remove(job.ino())) {
            log.troubles().coldIsOver(job.ino());
        }
        try {
            if (recall.first && recalls) {
                readAhead(recall);
            }
            more = job.slice() == StageJob.Outcome.AGAIN && !stop.getAsBoolean();
            if (!more) {
                succeeded(job);
            }
        } catch (DamagedObjectException e) {
            lost(job.ino(), String.valueOf(e.getMessage()));
            fail(job.ino(), String.valueOf(e.getMessage()));
        } catch (OnTapeException e) {
            askForTape(recall);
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
            if (!more || !goOn(new Recall(job, recall.uid, false))) {
                jobs.remove(job.ino());
                turns.incrementAndGet();
            }
        }
    }

    /** The programs go on when the contents are staged, on whichever host. */
    private void askForTape(Recall recall) {
        long ino = recall.job.ino();
        try {
            VolumeIndexes indexes = staging.indexes();
            IndexMark mark =
                    new IndexMark(IndexMark.Kind.STAGE, Integer.toUnsignedLong(recall.uid), TapeRequests.PROGRAM);
            if (staging.tapeRequests.request(indexes, ino, mark) && indexes != null) {
                IndexMark ahead = new IndexMark(IndexMark.Kind.STAGE, mark.high(), TapeRequests.NO_PROGRAM);
                indexes.change(
                        (recalls ? readAhead.onTape(indexes, ino, recall.uid) : List.<Long>of())
                                .stream()
                                        .map(other -> AttributeChange.add(other, ahead))
                                        .toList(),
                        (_, _) -> {});
                indexes.refresh();
            }
            log.troubles().over(ArchiveTrouble.STAGING, ino);
            log.troubles().waitsForCold(ino, volume.name(ino));
            cold.add(ino);
            later(ino, PAUSE_NANOS);
        } catch (IOException e) {
            lost(ino, String.valueOf(e.getMessage()));
            fail(ino, String.valueOf(e.getMessage()));
        } catch (FsException e) {
            failed(ino, e);
        }
    }

    private void readAhead(Recall recall) {
        try {
            readAhead.recall(recall.job.ino(), recall.uid);
        } catch (FsException e) {
            // the job reports what is wrong with the file that is waited for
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

    private boolean goOn(Recall recall) {
        try {
            ready.add(recall.uid, recall);
            threads.execute(() -> run(ready.next()));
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
