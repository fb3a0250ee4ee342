package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.FileRun;
import org.scoutfs.archive.report.Tasks;
import org.scoutfs.archive.report.Workers;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.OnTapeException;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.ShownText;

/** Stages many files for a command, with the failure model of {@link FileRun}. One thread, and some that copy. */
public final class BulkStage implements AutoCloseable {
    /** So many files are put into the order of the store. */
    private static final int BATCH = 32_768;

    private static final int FACTS = 1024;
    private static final int THREADS = 8;
    private static final int MAX_ROUNDS = 5;

    private final Volume volume;
    private final AgentLog log;
    private final Staging staging;
    private final MissingAgents agents;
    private final FileRun run;
    private final Workers threads;
    private final List<Named> batch = new ArrayList<>();

    /** Whether all files that were added have had their turn. */
    private volatile boolean requested;

    private record Named(long ino, @Nullable String path) {}

    public BulkStage(Volume volume, Sources sources, Host host, AgentLog log) {
        this.volume = volume;
        this.log = log;
        this.staging = new Staging(volume, sources, host.clock(), log, () -> false);
        this.agents = new MissingAgents(host.clock());
        this.run = new FileRun(volume, host.clock(), log, this::stage);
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
        requested = true;
        for (List<Long> thawed = run.awaitRestores(); !thawed.isEmpty(); thawed = run.awaitRestores()) {
            volume.sync();
            for (int from = 0; from < thawed.size(); from += BATCH) {
                thawed.subList(from, Math.min(thawed.size(), from + BATCH))
                        .forEach(ino -> batch.add(new Named(ino, null)));
                stageBatch();
            }
        }
        requested = false;
        volume.sync();
        return run.failed();
    }

    /** Files on tape are all requested before a missing agent ends the command: the next one stages them. */
    private void stage(long ino) throws FsException, IOException {
        try {
            staging.stageNow(ino);
        } catch (OnTapeException e) {
            for (ArchiveStore store : staging.sources().stores()) {
                if (requested
                        && store.id() == e.store()
                        && (!Ownership.isOwner(volume, store) || agents.isMissing(store))) {
                    volume.sync();
                    throw new IOException(
                            "files on tape are requested, and come when an agent of this volume runs on "
                                    + ShownText.of(store.tape().settings().host()) + ", which has the drives",
                            e);
                }
            }
            throw e;
        }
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
        Map<Long, Named> named = new LinkedHashMap<>();
        files.forEach(file -> named.putIfAbsent(file.ino, file));
        List<Long> inos = List.copyOf(named.keySet());
        VolumeIndexes indexes = staging.indexes();
        List<Long> singles = indexes == null ? inos : stageSmall(indexes, inos);
        List<Future<Boolean>> running = new ArrayList<>();
        for (long ino : singles) {
            String path = Objects.requireNonNull(named.get(ino)).path;
            running.add(threads.submit(() -> run.run(ino, path)));
        }
        for (int i = 0; i < singles.size(); i++) {
            if (!Tasks.await(running.get(i))) {
                named.remove(singles.get(i));
            }
            showProgress();
        }
        return List.copyOf(named.values());
    }

    /** @return the files that may still be offline, in the order of the store */
    private List<Long> stageSmall(VolumeIndexes indexes, List<Long> inos)
            throws FsException, IOException, InterruptedException {
        Queue<Long> unreadable = new ConcurrentLinkedQueue<>();
        List<Future<List<OfflineFile>>> reading = new ArrayList<>();
        for (int from = 0; from < inos.size(); from += FACTS) {
            List<Long> some = inos.subList(from, Math.min(inos.size(), from + FACTS));
            reading.add(threads.submit(() -> indexes.facts(some, false, (ino, _) -> unreadable.add(ino)).stream()
                    .filter(OfflineFile::isOffline)
                    .map(staging::offline)
                    .toList()));
        }
        List<OfflineFile> offline = new ArrayList<>();
        for (Future<List<OfflineFile>> some : reading) {
            offline.addAll(Tasks.await(some));
        }
        List<Long> singles = new ArrayList<>(unreadable);
        SmallStaging.Plan plan = staging.small.plan(offline);
        List<Future<List<OfflineFile>>> running = new ArrayList<>();
        for (List<OfflineFile> small : plan.batches()) {
            running.add(threads.submit(() -> staging.small.stage(small)));
        }
        for (Future<List<OfflineFile>> left : running) {
            Tasks.await(left).forEach(file -> singles.add(file.ino()));
            showProgress();
        }
        plan.singles().forEach(file -> singles.add(file.ino()));
        return singles;
    }

    private void showProgress() {
        log.progress("staged " + Counted.of(log.get(AgentCount.FILES_STAGED), "file") + ", "
                + ByteSizes.humanSpaced(log.get(AgentCount.BYTES_STAGED)));
    }

    @Override
    public void close() {
        threads.close();
    }
}
