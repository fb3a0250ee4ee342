package org.scoutfs.archive.store;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Tasks;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostThreads;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Checks that the objects that records refer to exist, without reading contents. They may be gone because prune has
 * removed them since a snapshot of the volume was taken, or because the store went back in time. An online file loses
 * such a record, and so is archived again. For a released file, the copy is noted as damaged. Not thread-safe.
 */
public final class RecordCheck {
    /** The text that replaces a dropped record. No version of ScoutFS accepts it as a record. */
    private static final String NONE = "v=0";

    private static final int BATCH = 1024;
    private static final int BATCHES_AHEAD = 2;

    private final Volume volume;
    private final ArchiveStore store;
    private final ListedCopies listed;
    private final Set<Long> unreadable = ConcurrentHashMap.newKeySet();

    public RecordCheck(Volume volume, ArchiveStore store) {
        this.volume = volume;
        this.store = store;
        this.listed = new ListedCopies(store);
    }

    /**
     * Checks that the copies exist for the records that were set after a given moment.
     *
     * @param seq the volume's seq at that moment
     * @param seconds a Unix time before that moment
     * @param pending the files that were being archived then
     * @return the files whose records were dropped because their copies are missing
     */
    Set<Long> checkSince(long seq, long seconds, Set<Long> pending, HostThreads threads)
            throws FsException, IOException {
        VolumeIndexes indexes = volume.indexes();
        Set<Long> dropped = check(List.copyOf(pending));
        Deque<Future<List<FileFacts>>> reading = new ArrayDeque<>();
        try {
            for (SeqEntry next = new SeqEntry(seq, 0); ; ) {
                List<SeqEntry> batch = indexes.changedInodes(next, BATCH);
                List<Long> inos = batch.stream().map(SeqEntry::ino).toList();
                if (!inos.isEmpty()) {
                    reading.add(startReading(indexes, inos, threads));
                }
                while (reading.size() > (inos.size() < BATCH ? 0 : BATCHES_AHEAD)) {
                    dropped.addAll(checkRecent(await(reading.remove()), seconds));
                }
                if (batch.isEmpty()) {
                    return dropped;
                }
                next = ChangeIndex.after(batch.getLast().seq(), batch.getLast().ino());
            }
        } finally {
            // After a failure, the caller may close the volume.
            reading.forEach(RecordCheck::discard);
        }
    }

    /** Returns the files that {@link #checkSince} has skipped, because their facts could not be read. */
    Set<Long> unreadable() {
        return unreadable;
    }

    private static void discard(Future<List<FileFacts>> facts) {
        try {
            List<FileFacts> _ = await(facts);
        } catch (FsException | IOException e) {
            // The check has failed already.
        }
    }

    /** The mount reads a full batch while the one before is checked. */
    private Future<List<FileFacts>> startReading(VolumeIndexes indexes, List<Long> inos, HostThreads threads) {
        FutureTask<List<FileFacts>> facts =
                new FutureTask<>(() -> indexes.facts(inos, false, (ino, _) -> unreadable.add(ino)));
        if (inos.size() < BATCH) {
            facts.run();
        } else {
            threads.platform("archive-check", facts);
        }
        return facts;
    }

    private static List<FileFacts> await(Future<List<FileFacts>> facts) throws FsException, IOException {
        try {
            return Tasks.await(facts);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while checking the records of recent copies");
        }
    }

    private Set<Long> checkRecent(List<FileFacts> files, long seconds) throws FsException, IOException {
        return checkFiles(files.stream().filter(file -> file.stat().isRegular()).toList(), seconds);
    }

    /** Checks files like {@link #check}, and opens only those whose copies are not in the listings of the store. */
    public Set<Long> checkFiles(List<FileFacts> files) throws FsException, IOException {
        return checkFiles(files, Long.MIN_VALUE);
    }

    /** @param seconds a Unix time; copies that were made before it are not checked */
    private Set<Long> checkFiles(List<FileFacts> files, long seconds) throws FsException, IOException {
        List<Long> doubtful = new ArrayList<>();
        Map<ArchiveRecord, DamagedObjectException> known = new HashMap<>();
        for (FileFacts file : files) {
            String text = file.attribute(store.recordName());
            ArchiveRecord record = ArchiveRecord.parseIfOwn(text, file.ino(), store);
            DamagedObjectException damage =
                    record == null || record.archivedSeconds() < seconds ? null : damageOf(record);
            if (damage != null) {
                known.put(record, damage);
            }
            if (damage != null || NONE.equals(text)) {
                doubtful.add(file.ino());
            }
        }
        return check(doubtful, known);
    }

    /**
     * Checks that the copies in the records of these files exist. Returns the files whose records were dropped because
     * of a missing copy, now or in an earlier, interrupted check.
     */
    public Set<Long> check(List<Long> inos) throws FsException, IOException {
        return check(inos, Map.of());
    }

    /** @param known the damage that was just found, for which the store is not asked again */
    private Set<Long> check(List<Long> inos, Map<ArchiveRecord, DamagedObjectException> known)
            throws FsException, IOException {
        Set<Long> dropped = new TreeSet<>();
        for (long ino : inos) {
            try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
                String text = file.record(store.recordName());
                ArchiveRecord record = ArchiveRecord.parseIfOwn(text, ino, store);
                if (record == null ? NONE.equals(text) : dropIfMissing(file, text, record, known.get(record))) {
                    dropped.add(ino);
                }
            } catch (FsException e) {
                // Skip this file unless the whole mount has failed. The archiver comes next, and reports what is wrong
                // with the file.
                if (!volume.isAlive()) {
                    throw e;
                }
            }
        }
        return dropped;
    }

    private boolean dropIfMissing(
            VolumeFile file, @Nullable String text, ArchiveRecord record, @Nullable DamagedObjectException known)
            throws FsException, IOException {
        DamagedObjectException damage = known == null ? damageOf(record) : known;
        if (damage != null && file.state().offline() == 0) {
            return file.replaceRecord(new RecordChange(record.object().ino(), store.recordName(), text, NONE));
        }
        if (damage != null) {
            DamagedCopies.note(volume, store, record, damage);
        }
        return false;
    }

    private @Nullable DamagedObjectException damageOf(ArchiveRecord record) throws IOException {
        try {
            if (!listed.has(record.location())) {
                ObjectStorage.Info _ = store.inspect(record.location());
            }
        } catch (DamagedObjectException e) {
            return e;
        } catch (ObjectException e) {
            // Keep the record: the copy may be sound, and is read back before any release.
        }
        return null;
    }
}
