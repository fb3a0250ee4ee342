package org.scoutfs.archive.record;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.ListedCopies;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.FsException;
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

    private final Volume volume;
    private final ArchiveStore store;
    private final ListedCopies listed;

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
    Set<Long> checkSince(long seq, long seconds, Set<Long> pending) throws FsException, IOException {
        VolumeIndexes indexes = volume.indexes();
        Set<Long> dropped = check(List.copyOf(pending));
        for (SeqEntry next = new SeqEntry(seq, 0); ; ) {
            List<SeqEntry> batch = indexes == null ? volume.changed(next, BATCH) : indexes.changedInodes(next, BATCH);
            if (batch.isEmpty()) {
                return dropped;
            }
            List<Long> inos = batch.stream().map(SeqEntry::ino).toList();
            dropped.addAll(
                    indexes == null
                            ? check(inos)
                            : checkFiles(indexes.facts(inos, false, (_, _) -> {}).stream()
                                    .filter(file -> isRecent(file, seconds))
                                    .toList()));
            next = ChangeIndex.after(batch.getLast().seq(), batch.getLast().ino());
        }
    }

    private boolean isRecent(FileFacts file, long seconds) {
        ArchiveRecord record = ArchiveRecord.of(file, store);
        return file.stat().isRegular()
                && (record == null
                        ? NONE.equals(file.attribute(store.recordName()))
                        : record.archivedSeconds() >= seconds);
    }

    /** Checks files like {@link #check}, and opens only those whose copies are not in the listings of the store. */
    public Set<Long> checkFiles(List<FileFacts> files) throws FsException, IOException {
        List<Long> doubtful = new ArrayList<>();
        for (FileFacts file : files) {
            ArchiveRecord record = ArchiveRecord.of(file, store);
            if (record == null ? NONE.equals(file.attribute(store.recordName())) : damageOf(record) != null) {
                doubtful.add(file.ino());
            }
        }
        return check(doubtful);
    }

    /**
     * Checks that the copies in the records of these files exist. Returns the files whose records were dropped because
     * of a missing copy, now or in an earlier, interrupted check.
     */
    public Set<Long> check(List<Long> inos) throws FsException, IOException {
        Set<Long> dropped = new TreeSet<>();
        for (long ino : inos) {
            try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
                String text = file.record(store.recordName());
                ArchiveRecord record = ArchiveRecord.parseIfOwn(text, ino, store);
                if (record == null ? NONE.equals(text) : dropIfMissing(file, text, record)) {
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

    private boolean dropIfMissing(VolumeFile file, @Nullable String text, ArchiveRecord record)
            throws FsException, IOException {
        DamagedObjectException damage = damageOf(record);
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
            if (listed.find(record.location()) == ListedCopies.Found.UNKNOWN) {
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
