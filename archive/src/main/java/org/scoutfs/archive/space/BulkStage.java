package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.ShownText;

/**
 * Stages many files for a command, through its own {@link RecallQueue}. A file that the volume refuses, or whose copy
 * is damaged, is reported and counted. A file whose copy is cold waits until all files have been tried, so that all
 * restores run at the same time. Only a store or a mount that is down ends the command. Not thread-safe.
 */
public final class BulkStage implements AutoCloseable {
    /** The number of files that are gathered and then sorted into the order of the store. */
    private static final int BATCH = 32_768;

    private static final int FACTS = 1024;

    /** The calls for facts that run at once. More would keep their facts in memory, and slow down the compiler. */
    private static final int CALLS_AHEAD = 4;

    private static final RecallQueue.Capacity CAPACITY = new RecallQueue.Capacity(0, 32);
    private static final int MAX_ATTEMPTS = 5;

    /**
     * The maximum number of files that wait for restores, which take about 100 MiB of memory. At this limit, the
     * command waits for them before it continues.
     */
    private static final int MAX_COLD = 2_000_000;

    private static final long FIRST_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long MAX_POLL_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final Volume volume;
    private final AgentLog log;
    private final Staging staging;
    private final MissingAgents agents;
    private final Workers threads;
    private final RecallQueue queue;
    private final List<Named> batch = new ArrayList<>();

    /** The files that wait for a restore or a medium, by their objects. */
    private final SequencedMap<String, List<Long>> cold = new LinkedHashMap<>();

    private int coldFiles;
    private long failed;

    /** The first of the waiting files that is on tape, with its medium, for the log; null if none is. */
    private @Nullable String onTape;

    /** Whether all added files were tried once, so that all files on tape have their stage requests. */
    private boolean requested;

    /**
     * The exception that has killed a staging thread; null if none has. The files of that thread never get a result.
     */
    private volatile @Nullable Throwable death;

    private record Named(long ino, @Nullable String path) {}

    /**
     * Creates the staging run of a command.
     *
     * @param acceptsOlder whether the copy of an older data version may be staged; see {@link Staging#acceptsOlder}
     */
    public BulkStage(ArchiveContext context, boolean acceptsOlder) throws FsException {
        this.volume = context.volume();
        this.log = context.log();
        this.staging = new Staging(context, acceptsOlder);
        this.agents = new MissingAgents(context.clock());

        this.threads = new Workers(
                "archive-stage",
                CAPACITY.threads(context.stores()),
                (name, work) -> context.stores().host().threads().platform(name, () -> guard(work)));
        this.queue = new RecallQueue(staging, threads, CAPACITY, RecallLane.NONE);
    }

    private void guard(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            death = e;
        }
    }

    /** Adds all files of the volume in the order of their last changes, which is also their order in packs. */
    public void addAll() throws FsException, IOException, InterruptedException {
        volume.sync();
        ChangeIndex index = new ChangeIndex(volume, ChangeIndex.START);
        for (List<Long> inos = index.nextInos(); !inos.isEmpty(); inos = index.nextInos()) {
            for (long ino : inos) {
                add(ino, null);
            }
        }
    }

    /**
     * Adds a file to stage.
     *
     * @param path the path by which the user has named the file; null if there is none
     */
    public void add(long ino, @Nullable String path) throws FsException, IOException, InterruptedException {
        batch.add(new Named(ino, path));
        if (batch.size() == BATCH) {
            stageBatch();
        }
        if (coldFiles >= MAX_COLD) {
            finish();
        }
    }

    /**
     * Waits until all added files are online or have failed.
     *
     * @return the number of files that have failed
     * @throws FsException if the volume does not answer
     * @throws IOException if a store does not answer
     */
    public long finish() throws FsException, IOException, InterruptedException {
        stageBatch();
        requested = true;
        for (List<Long> thawed = awaitRestores(); !thawed.isEmpty(); thawed = awaitRestores()) {
            volume.sync();
            staging.coldObjects.clear();
            for (int from = 0; from < thawed.size(); from += BATCH) {
                thawed.subList(from, Math.min(thawed.size(), from + BATCH))
                        .forEach(ino -> batch.add(new Named(ino, null)));
                stageBatch();
            }
        }
        requested = false;
        volume.sync();
        return failed;
    }

    /**
     * Waits until the copies of all cold files are restored, and returns those files. It tries only one file of each
     * object, because one request shows that for the whole object.
     */
    private List<Long> awaitRestores() throws FsException, IOException, InterruptedException {
        List<Long> thawed = new ArrayList<>();
        int reported = 0;
        for (long pause = FIRST_POLL_NANOS; coldFiles > 0; pause = Math.min(MAX_POLL_NANOS, pause + pause / 2)) {
            if (coldFiles != reported) {
                reported = coldFiles;
                log.info(waitingText(
                        coldFiles,
                        onTape != null
                                ? ", such as " + onTape
                                : " in " + Counted.of(cold.size(), "object") + " of cold storage, such as "
                                        + volume.name(
                                                cold.firstEntry().getValue().getFirst())));
            }
            List<List<Long>> objects = List.copyOf(cold.values());
            cold.clear();
            coldFiles = 0;
            onTape = null;
            staging.clock.sleep(pause);
            for (List<Long> inos : objects) {
                thawed.addAll(stageFirst(inos, null));
            }
        }
        return thawed;
    }

    /**
     * Returns the line with which a command says that it waits for contents that it has ordered.
     *
     * @param where the phrase after the number of files, which says where they are
     */
    public static String waitingText(int files, String where) {
        return "waiting for " + Counted.of(files, "file") + where
                + "; the contents are ordered, and the order stays if this command is stopped";
    }

    private void addCold(String objects, List<Long> inos) {
        cold.computeIfAbsent(objects, _ -> new ArrayList<>()).addAll(inos);
        coldFiles += inos.size();
    }

    /**
     * Stages the first of some files that share their objects, or the next one if that fails. If it is cold, they all
     * wait.
     *
     * @return the file that is online now and those after it; none if there is no such file
     */
    private List<Long> stageFirst(List<Long> inos, @Nullable String path) throws FsException, IOException {
        for (int i = 0; i < inos.size(); i++) {
            long ino = inos.get(i);
            try {
                staging.stageNow(ino);
                return inos.subList(i, inos.size());
            } catch (ColdObjectException e) {
                if (e instanceof UnloadedException where) {
                    requireAgent(where);
                }
                onTape = onTape == null && !e.medium().isEmpty() ? volume.name(ino) + " on " + e.medium() : onTape;
                addCold(e.name(), inos.subList(i, inos.size()));
                break;
            } catch (ObjectException e) {
                fail(ino, path, String.valueOf(e.getMessage()));
            } catch (FsException e) {
                if (!volume.isAlive()) {
                    throw e;
                }
                if (!Volume.isGone(e) || volume.isOpenable(ino)) {
                    fail(ino, path, Failures.reason(e));
                }
            }
        }
        return List.of();
    }

    /** Fails if no agent runs that could load a file from tape, but only after all such files were requested. */
    private void requireAgent(UnloadedException where) throws FsException, IOException {
        ArchiveStore store = Objects.requireNonNull(staging.stores.store(where.store()));
        if (requested && (!Ownership.isOwner(volume, store) || agents.isMissing(store))) {
            volume.sync();
            throw new IOException(
                    "files on tape are requested, and come when an agent of this volume runs on "
                            + ShownText.of(store.layout().hostWithDrives()) + ", which has the drives",
                    where);
        }
    }

    private void fail(long ino, @Nullable String path, String why) {
        failed++;
        log.problem((path == null ? volume.name(ino) : path) + ": " + why);
    }

    /**
     * Stages the gathered files, and checks them again after a sync until none needs staging. A crash of the mount's
     * daemon can leave staged contents offline again without an error.
     */
    private void stageBatch() throws FsException, IOException, InterruptedException {
        List<Named> unconfirmed = List.copyOf(batch);
        batch.clear();
        Map<Long, Integer> attempts = new HashMap<>();
        // Files that were online at first may be released one after the other, so each file has its own count.
        while (!attempts.containsValue(MAX_ATTEMPTS)) {
            long staged = log.get(AgentCount.FILES_STAGED);
            unconfirmed = stageOnce(unconfirmed, attempts);
            if (log.get(AgentCount.FILES_STAGED) == staged) {
                return;
            }
            volume.sync();
        }
        throw new FsException(
                Errno.EAGAIN,
                "files go offline again while they are staged: stop the agents that release files, and try again");
    }

    /** Tries once to stage the files, and returns those that are online now. */
    private List<Named> stageOnce(List<Named> files, Map<Long, Integer> attempts)
            throws FsException, IOException, InterruptedException {
        Map<Long, Named> named = new LinkedHashMap<>();
        files.forEach(file -> named.putIfAbsent(file.ino, file));
        List<OfflineFile> offline = offline(List.copyOf(named.keySet()));
        offline.forEach(file -> attempts.merge(file.ino(), 1, Integer::sum));
        Map<Long, RecallResult> results = queue.stageAll(offline, 0, () -> {
            if (death != null) {
                throw new IllegalStateException("a thread that stages has died: " + death, death);
            }
            log.progress(() -> "staged " + Counted.of(log.get(AgentCount.FILES_STAGED), "file") + ", "
                    + ByteSizes.humanSpaced(log.get(AgentCount.BYTES_STAGED)));
            return false;
        });
        for (OfflineFile file : offline) {
            boolean _ = staging.marks.forget(file.ino());
            Named one = Objects.requireNonNull(named.get(file.ino()));
            if (!handleResult(one, Objects.requireNonNull(results.get(file.ino())))) {
                named.remove(file.ino());
            }
        }
        return List.copyOf(named.values());
    }

    /**
     * Returns those of the files that are offline. A file whose facts cannot be read is included, so that its job
     * reports the error.
     */
    private List<OfflineFile> offline(List<Long> inos) throws FsException, IOException, InterruptedException {
        Queue<Long> unreadable = new ConcurrentLinkedQueue<>();
        Queue<Future<List<OfflineFile>>> reading = new ArrayDeque<>();
        List<OfflineFile> offline = new ArrayList<>();
        for (int from = 0; from < inos.size(); from += FACTS) {
            if (reading.size() == CALLS_AHEAD) {
                offline.addAll(Tasks.await(reading.remove()));
            }
            List<Long> some = inos.subList(from, Math.min(inos.size(), from + FACTS));
            reading.add(threads.submit(() -> plan(some, (ino, _) -> unreadable.add(ino))));
        }
        for (Future<List<OfflineFile>> some : reading) {
            offline.addAll(Tasks.await(some));
        }
        unreadable.forEach(ino -> offline.add(OfflineFile.unknown(ino)));
        return offline;
    }

    private List<OfflineFile> plan(List<Long> inos, VolumeIndexes.Failed unreadable) throws FsException {
        List<OfflineFile> offline = new ArrayList<>();
        for (RuledFile file : staging.files().book().find(inos, unreadable).inodes()) {
            if (OfflineFile.isOffline(file.facts())) {
                offline.add(staging.offline(file.facts()));
                if (offline.getLast().simple()) {
                    staging.marks.plan(file);
                }
            }
        }
        return offline;
    }

    /**
     * Handles the queue's result for a file, and returns whether the file is online. A file that the queue has
     * postponed is retried once, immediately.
     */
    private boolean handleResult(Named file, RecallResult result) throws FsException, IOException {
        switch (result) {
            case RecallResult.Staged _ -> {
                return true;
            }
            case RecallResult.Cold(String objects) -> addCold(objects, List.of(file.ino));
            case RecallResult.Failed failure -> fail(file.ino, file.path, failure.why());
            case RecallResult.Later(IOException down, boolean _) when !(down instanceof ObjectException) -> throw down;
            default -> {
                return !stageFirst(List.of(file.ino), file.path).isEmpty();
            }
        }
        return false;
    }

    @Override
    public void close() {
        threads.close();
    }
}
