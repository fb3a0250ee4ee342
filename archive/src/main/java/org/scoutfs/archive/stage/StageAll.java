package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.FileArchiver;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Brings all files of a volume back, in the order of their last changes, which is that of packs. What is in cold
 * storage is asked for at once, and comes in later rounds. One thread, and some that copy.
 */
public final class StageAll {
    private static final int BATCH = 1024;
    private static final int THREADS = 8;
    private static final int MAX_ROUNDS = 5;
    private static final long COLD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private enum Outcome {
        DONE,
        LOST,
        COLD
    }

    private final Volume volume;
    private final Sources sources;
    private final HostClock clock;
    private final AgentLog log;
    private long lost;

    public StageAll(Volume volume, Sources sources, HostClock clock, AgentLog log) {
        this.volume = volume;
        this.sources = sources;
        this.clock = clock;
        this.log = log;
    }

    /**
     * Returns when nothing is offline any more that a store has.
     *
     * @return how many files the stores do not have
     * @throws FsException if the volume does not take them, such as when it is full
     * @throws IOException if a store does not answer
     */
    public long run() throws FsException, IOException, InterruptedException {
        volume.sync();
        try (ExecutorService threads = Executors.newFixedThreadPool(
                THREADS, Thread.ofPlatform().daemon().name("archive-stage-", 0).factory())) {
            try {
                List<Long> cold = new ArrayList<>();
                List<SeqEntry> batch = volume.changed(new SeqEntry(0, 0), BATCH);
                while (!batch.isEmpty()) {
                    cold.addAll(stage(threads, batch.stream().map(SeqEntry::ino).toList()));
                    SeqEntry last = batch.getLast();
                    batch = volume.changed(new SeqEntry(last.seq(), last.ino() + 1), BATCH);
                }
                while (!cold.isEmpty()) {
                    log.progress(Counted.of(cold.size(), "file") + " to come from cold storage");
                    clock.sleep(COLD_NANOS);
                    cold = stage(threads, cold);
                }
            } finally {
                threads.shutdownNow();
            }
        }
        volume.sync();
        return lost;
    }

    /**
     * A crash of the mount's daemon can leave staged contents offline again, without an error. So a batch is done when
     * it needs no staging after a sync.
     *
     * @return those in cold storage
     */
    private List<Long> stage(ExecutorService threads, List<Long> inos)
            throws FsException, IOException, InterruptedException {
        List<Long> cold = new ArrayList<>();
        List<Long> unconfirmed = inos;
        for (int round = 0; round < MAX_ROUNDS; round++) {
            long staged = log.get(AgentCount.FILES_STAGED);
            unconfirmed = stageOnce(threads, unconfirmed, cold);
            if (log.get(AgentCount.FILES_STAGED) == staged) {
                return cold;
            }
            volume.sync();
        }
        throw new FsException(
                Errno.EAGAIN,
                "files go offline again while they are staged: stop the agents that release files, and try again");
    }

    /**
     * @param cold gets those in cold storage
     * @return those that are online now
     */
    private List<Long> stageOnce(ExecutorService threads, List<Long> inos, List<Long> cold)
            throws FsException, IOException, InterruptedException {
        List<Future<Outcome>> running = new ArrayList<>();
        for (long ino : inos) {
            running.add(threads.submit((Callable<Outcome>) () -> stage(ino)));
        }
        List<Long> done = new ArrayList<>();
        for (int i = 0; i < inos.size(); i++) {
            switch (Archiver.await(running.get(i))) {
                case DONE -> done.add(inos.get(i));
                case LOST -> lost++;
                case COLD -> cold.add(inos.get(i));
            }
            log.progress("brought back " + Counted.of(log.get(AgentCount.FILES_STAGED), "file") + ", "
                    + ByteSizes.humanSpaced(log.get(AgentCount.BYTES_STAGED)));
        }
        return done;
    }

    private Outcome stage(long ino) throws FsException, IOException {
        try {
            Stager.stageNow(volume, sources, clock, log, () -> false, ino);
            return Outcome.DONE;
        } catch (ColdObjectException e) {
            return Outcome.COLD;
        } catch (DamagedObjectException e) {
            log.problem(volume.name(ino) + ": " + e.getMessage());
            return Outcome.LOST;
        } catch (FsException e) {
            if (FileArchiver.isGone(e)) {
                return Outcome.DONE;
            }
            throw e;
        }
    }
}
