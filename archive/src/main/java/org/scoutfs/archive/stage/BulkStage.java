package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.FileRun;
import org.scoutfs.archive.report.Tasks;
import org.scoutfs.archive.report.Workers;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** Stages many files for a command, with the failure model of {@link FileRun}. One thread, and some that copy. */
public final class BulkStage implements AutoCloseable {
    private static final int BATCH = 1024;
    private static final int THREADS = 8;
    private static final int MAX_ROUNDS = 5;

    private final Volume volume;
    private final AgentLog log;
    private final FileRun run;
    private final Workers threads;
    private final List<Named> batch = new ArrayList<>();

    private record Named(long ino, @Nullable String path) {}

    public BulkStage(Volume volume, Sources sources, Host host, AgentLog log) {
        this.volume = volume;
        this.log = log;
        Staging staging = new Staging(volume, sources, host.clock(), log, () -> false);
        this.run = new FileRun(volume, host.clock(), log, staging::stageNow);
        this.threads = new Workers("archive-stage", THREADS, host.threads()::platform);
    }

    /** All files of the volume, in the order of their last changes, which is that of packs. */
    public void addAll() throws FsException, IOException, InterruptedException {
        volume.sync();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            for (long ino : inos) {
                add(ino, null);
            }
        }
    }

    /** @param path as the user has named it, if so */
    public void add(long ino, @Nullable String path) throws FsException, IOException, InterruptedException {
        batch.add(new Named(ino, path));
        if (batch.size() == BATCH) {
            stageBatch();
        }
        if (run.isFull()) {
            finish();
        }
    }

    /**
     * Returns when all that was added is online or has failed.
     *
     * @return how many files have failed
     * @throws FsException if the volume does not answer
     * @throws IOException if a store does not
     */
    public long finish() throws FsException, IOException, InterruptedException {
        stageBatch();
        for (List<Long> thawed = run.awaitCold(); !thawed.isEmpty(); thawed = run.awaitCold()) {
            volume.sync();
            for (int from = 0; from < thawed.size(); from += BATCH) {
                thawed.subList(from, Math.min(thawed.size(), from + BATCH))
                        .forEach(ino -> batch.add(new Named(ino, null)));
                stageBatch();
            }
        }
        volume.sync();
        return run.failed();
    }

    /**
     * A crash of the mount's daemon can leave staged contents offline again, without an error. So a batch is done when
     * it needs no staging after a sync.
     */
    private void stageBatch() throws FsException, IOException, InterruptedException {
        List<Named> unconfirmed = List.copyOf(batch);
        batch.clear();
        for (int round = 0; round < MAX_ROUNDS; round++) {
            long staged = log.get(AgentCount.FILES_STAGED);
            unconfirmed = stageOnce(unconfirmed);
            if (log.get(AgentCount.FILES_STAGED) == staged) {
                return;
            }
            volume.sync();
        }
        throw new FsException(
                Errno.EAGAIN,
                "files go offline again while they are staged: stop the agents that release files, and try again");
    }

    /** @return those that are online now */
    private List<Named> stageOnce(List<Named> files) throws FsException, IOException, InterruptedException {
        List<Future<Boolean>> running = new ArrayList<>();
        for (Named file : files) {
            running.add(threads.submit(() -> run.run(file.ino, file.path)));
        }
        List<Named> done = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            if (Tasks.await(running.get(i))) {
                done.add(files.get(i));
            }
            log.progress("staged " + Counted.of(log.get(AgentCount.FILES_STAGED), "file") + ", "
                    + ByteSizes.humanSpaced(log.get(AgentCount.BYTES_STAGED)));
        }
        return done;
    }

    @Override
    public void close() {
        threads.close();
    }
}
