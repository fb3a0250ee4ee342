package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.vfs.ArchiveFiles.Waiting;

/**
 * Finds the programs that wait for offline contents on one mount, and gives their files to the {@link RecallQueue}. One
 * thread calls {@link #serve}. A wait that is not queued now is found again by the next poll.
 */
public final class ProgramRecalls {
    private static final int BLOCK = 4096;
    private static final int PAGE = 4096;
    private static final int MAX_FILES = 4096;

    /** The number of files that each user may have queued even if other users have used up {@link #MAX_FILES}. */
    private static final int USER_FILES = 16;

    /**
     * Nothing is read ahead for a user who has so many files queued. Their neighbours are queued too, and looking for
     * others would list the directory once for each file.
     */
    private static final int CROWD_FILES = 256;

    private static final long ADVICE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final RecallQueue queue;
    private final Staging staging;
    private final Volume volume;
    private final AgentLog log;
    private final ReadAhead readAhead;
    private final boolean recalls;

    /** The files that wait for a restore from cold storage, or for their medium. */
    private final Set<Long> cold = ConcurrentHashMap.newKeySet();

    private final AtomicLong turns = new AtomicLong();
    private long nextAdviceNanos;

    /**
     * Creates the poller.
     *
     * @param recalls if false, a program that waits for a file without a stage request gets ENODATA
     */
    public ProgramRecalls(RecallQueue queue, boolean recalls) {
        this.queue = queue;
        this.staging = queue.staging();
        this.volume = staging.volume;
        this.log = staging.log;
        this.recalls = recalls;
        this.readAhead = new ReadAhead(queue, this::isStaging);
        this.nextAdviceNanos = staging.clock.nanoTime();
    }

    /** Whether a file is being staged just now, for a program or for a request. */
    public boolean isStaging(long ino) {
        return queue.contains(ino) || readAhead.isInFlight(ino);
    }

    public boolean isIdle() {
        return queue.recalls() == 0;
    }

    /** Returns a counter that grows whenever a file is queued or finished. */
    public long activityCount() {
        return turns.get();
    }

    /**
     * Queues the files that programs wait for now.
     *
     * @return the number of blocks that programs wait for
     * @throws FsException if the volume does not answer
     */
    public int serve() throws FsException {
        int places = 0;
        List<Waiting> page = volume.waiting(0, 0, PAGE);
        for (;
                !page.isEmpty();
                page = volume.waiting(page.getLast().ino(), page.getLast().block(), PAGE)) {
            take(page);
            places += page.size();
        }
        if (places == 0) {
            log.troubles().clear(ArchiveTrouble.STAGING);
            cold.forEach(log.troubles()::clearCold);
            cold.clear();
        }
        queue.poll();
        return places;
    }

    private void take(List<Waiting> waiting) throws FsException {
        Map<Long, Long> offsets = new LinkedHashMap<>();
        for (Waiting one : waiting) {
            if (queue.noteWait(one.ino(), one.block() * BLOCK) && !readAhead.isInFlight(one.ino())) {
                offsets.putIfAbsent(one.ino(), one.block() * BLOCK);
            }
        }
        if (offsets.isEmpty()) {
            return;
        }
        Map<Long, FileFacts> facts = facts(List.copyOf(offsets.keySet()));
        Map<Long, Integer> uids = new HashMap<>();
        for (WaitingProgram program : volume.waitingPrograms(List.copyOf(offsets.keySet()))) {
            uids.putIfAbsent(program.ino(), program.uid());
        }
        for (Map.Entry<Long, Long> wait : offsets.entrySet()) {
            long ino = wait.getKey();
            int uid = uids.getOrDefault(ino, 0);
            FileFacts file = facts.get(ino);
            if (readAhead.isInFlight(ino)) {
                // Another recall has begun to read this file ahead while the mount was being asked.
                continue;
            }
            if (!recalls
                    && !isStaging(ino)
                    && (file == null || file.marks(IndexMark.Kind.STAGE).isEmpty())) {
                refuse(ino);
            } else if (queue.recalls() < MAX_FILES || queue.waiting(uid, RecallQueue.Priority.PROGRAM) < USER_FILES) {
                turns.incrementAndGet();

                OfflineFile offline =
                        file == null ? OfflineFile.unknown(ino) : OfflineFile.of(file, staging.stores.all());
                queue.recall(offline, wait.getValue(), uid, new Results(wait.getValue()));
            }
        }
    }

    /**
     * Reads the facts of the files, which determine their lane. With only one store and recalls enabled it reads none,
     * to save the waiting program the time.
     */
    private Map<Long, FileFacts> facts(List<Long> inos) throws FsException {
        Map<Long, FileFacts> facts = new HashMap<>();
        if (!recalls || staging.stores.all().size() > 1) {
            staging.indexes.facts(inos, false, (_, _) -> {}).forEach(file -> facts.put(file.ino(), file));
        }
        return facts;
    }

    private void refuse(long ino) throws FsException {
        int refused = volume.refuseWaiting(ino);
        log.count(AgentCount.WAITS_REFUSED, refused);
        turns.incrementAndGet();
        if (refused > 0 && staging.clock.nanoTime() - nextAdviceNanos >= 0) {
            nextAdviceNanos = staging.clock.nanoTime() + ADVICE_NANOS;
            log.problem(volume.name(ino) + " is offline, and a program has got \"" + Errno.ENODATA.text()
                    + "\" for it because of --no-recall ("
                    + Counted.of(log.get(AgentCount.WAITS_REFUSED), "operation")
                    + " so far): use 'scoutfs archive stage' on files before they are read or changed");
        }
    }

    private boolean readsAhead(int uid) {
        return recalls && queue.waiting(uid, RecallQueue.Priority.PROGRAM) < CROWD_FILES;
    }

    private final class Results implements RecallQueue.Listener {
        /** The offset at which a program was waiting when the file was queued. */
        private final long offset;

        Results(long offset) {
            this.offset = offset;
        }

        @Override
        public void starting(long ino, int uid) {
            try {
                if (readsAhead(uid)) {
                    readAhead.recall(ino, uid);
                }
            } catch (FsException | IOException e) {
                // A failed read-ahead is ignored: the file that the program waits for is staged next, which reports any
                // problem with it.
            }
        }

        @Override
        public void ended(long ino, int uid, RecallResult result) {
            if (cold.remove(ino)) {
                log.troubles().clearCold(ino);
            }
            try {
                handleResult(ino, offset, uid, result);
            } catch (FsException e) {
                reportPostponed(ino, Failures.reason(e));
            } finally {

                turns.incrementAndGet();
            }
        }
    }

    private void handleResult(long ino, long offset, int uid, RecallResult result) throws FsException {
        if (result instanceof RecallResult.Later later) {
            Pressure pressure = staging.context().pressure();
            String problem = later.problem();
            if (problem != null && (later.lacksMetadata() || !(later.lacksRoom() && pressure.expectsRoom()))) {
                reportPostponed(ino, problem);
            }
            if (later.lacksRoom() && pressure.hasTimedOut()) {
                log.count(AgentCount.WAITS_FAILED, volume.failWaitingWrites(ino));
            }
            return;
        }
        log.troubles().clear(ArchiveTrouble.STAGING, ino);
        switch (result) {
            case RecallResult.Cold _ -> waitsForCold(ino);
            case RecallResult.Unloaded _ -> requestLoad(ino, offset, uid);
            case RecallResult.Failed failed when !failed.inPart() -> fail(ino, failed.why());
            // A file that has changed but still exists is queued again by the next poll.
            case RecallResult.Changed _ when !volume.isOpenable(ino) -> fail(ino, "it was removed");
            default -> {}
        }
    }

    private void waitsForCold(long ino) {
        log.troubles().reportCold(ino, volume.name(ino));
        cold.add(ino);
    }

    /**
     * Sets stage requests for a file on tape and its neighbours. The waiting programs continue when any host has staged
     * the contents.
     */
    private void requestLoad(long ino, long offset, int uid) throws FsException {
        VolumeIndexes indexes = staging.indexes();
        IndexMark mark = new IndexMark(IndexMark.Kind.STAGE, Integer.toUnsignedLong(uid), LoadRequests.PROGRAM);
        try {
            if (staging.loadRequests.request(indexes, ino, mark, offset)) {
                IndexMark ahead = new IndexMark(IndexMark.Kind.STAGE, mark.high(), LoadRequests.NO_PROGRAM);
                List<Long> neighbours = readsAhead(uid) ? readAhead.onSameMedium(ino, uid) : List.of();
                indexes.change(
                        neighbours.stream()
                                .map(other -> AttributeChange.add(other, ahead))
                                .toList(),
                        (_, _) -> {});
                indexes.refresh();
            }
            waitsForCold(ino);
        } catch (IOException e) {
            staging.lost.report(ino, Reason.of(e));
            fail(ino, Reason.of(e));
        }
    }

    private void fail(long ino, String why) throws FsException {
        int failed = volume.failWaiting(ino, 0, VolumeFile.EVERYTHING);
        log.count(AgentCount.WAITS_FAILED, failed);
        log.problem("cannot stage " + volume.name(ino) + ", "
                + Counted.of(failed, "waiting operation fails", "waiting operations fail") + ": " + why);
    }

    private void reportPostponed(long ino, String why) {
        String name = volume.name(ino);
        log.count(AgentCount.STAGES_PUT_OFF, 1);
        log.troubles().report(ArchiveTrouble.STAGING, ino, name + ": " + why);
        log.problem("staging of " + name + " is postponed, and programs keep waiting: " + why);
    }
}
