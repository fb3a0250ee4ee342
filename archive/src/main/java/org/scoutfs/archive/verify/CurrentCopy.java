package org.scoutfs.archive.verify;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;

/**
 * A file whose record in a store covers its current contents. This is the simple case, which is verified in batches.
 */
record CurrentCopy(FileFacts file, ArchiveRecord record) {
    /** Returns the files that have a current copy in a store, by inode number and in their given order. */
    static Map<Long, CurrentCopy> of(List<FileFacts> files, ArchiveStore store) {
        Map<Long, CurrentCopy> copies = new LinkedHashMap<>();
        for (FileFacts file : files) {
            ArchiveRecord record = ArchiveRecord.of(file, store);
            VolumeFile.State state = VolumeFile.State.of(file);
            if (record != null && state.regular() && state.size() > 0 && record.covers(state)) {
                copies.put(file.ino(), new CurrentCopy(file, record));
            }
        }
        return copies;
    }

    long ino() {
        return file.ino();
    }

    CopyLocation place() {
        return record.location();
    }
}
