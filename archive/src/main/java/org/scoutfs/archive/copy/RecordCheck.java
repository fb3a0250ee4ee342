package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Checks at the beginning of a history that the objects which records name are there: prune may have removed them since
 * a snapshot was taken. A file that is online loses such a record, and so is archived again. For a released one the
 * copy is noted as damaged. Reads no contents. One thread.
 */
final class RecordCheck {
    /** No release takes this for a record. */
    private static final String NONE = "v=0";

    private final Volume volume;
    private final ArchiveStore store;

    RecordCheck(Volume volume, ArchiveStore store) {
        this.volume = volume;
        this.store = store;
    }

    void check(List<Long> inos) throws FsException, IOException {
        Set<String> presentPacks = new HashSet<>();
        for (long ino : inos) {
            try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
                ArchiveRecord record = ArchiveRecord.of(ino, file, store);
                // on tape, the later pieces of a file may be gone while its first archive is there
                if (record != null
                        && (store.isTape()
                                || !presentPacks.contains(record.place().object()))) {
                    check(file, record, presentPacks);
                }
            } catch (FsException e) {
                // the archiver comes next, and reports what is wrong with this file
                if (!volume.isAlive()) {
                    throw e;
                }
            }
        }
    }

    private void check(VolumeFile file, ArchiveRecord record, Set<String> presentPacks)
            throws FsException, IOException {
        try {
            presentPacks.add(store.inspect(record.place()).name());
        } catch (DamagedObjectException e) {
            if (file.state().offline() == 0) {
                file.setRecord(store.recordName(), NONE);
            } else {
                DamagedCopies.note(volume, store, record, e);
            }
        } catch (ObjectException e) {
            // it may be sound, and is read back before a release
        }
    }
}
