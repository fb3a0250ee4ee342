package org.scoutfs.archive.space;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.StagedFile;

/**
 * A file to stage, with the copies that its facts name. It only serves to plan and order the work: the volume checks
 * the data version, and {@link Sources} chooses the copies of files that are not simple.
 *
 * @param bytes the offline bytes, in whole blocks
 * @param simple whether the file is small, wholly offline, and archived at its present version, so that it can be
 *     staged in a batch
 * @param copies the copies of any data version, in the order of the stores
 * @param archivedSeconds the Unix time at which the first of these copies was made
 */
public record OfflineFile(long ino, long bytes, boolean simple, List<Copy> copies, long archivedSeconds) {
    /** Sorts files into the order in which their copies were written to the store. */
    static final Comparator<OfflineFile> STORE_ORDER = Comparator.comparingLong(OfflineFile::archivedSeconds)
            .thenComparing(OfflineFile::objects)
            .thenComparingLong(OfflineFile::ino);

    static boolean isOffline(FileFacts file) {
        return file.stat().isRegular() && file.stat().offlineBlocks() > 0;
    }

    /** Returns a placeholder for a file whose facts were not read. */
    static OfflineFile unknown(long ino) {
        return new OfflineFile(ino, 0, false, List.of(), 0);
    }

    static OfflineFile of(FileFacts file, List<ArchiveStore> stores) {
        FileStat stat = file.stat();
        List<Copy> present = new ArrayList<>();
        List<Copy> earlier = new ArrayList<>();
        long seconds = 0;
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(file, store);
            if (record != null) {
                boolean covers = record.covers(VolumeFile.State.of(file));
                seconds = present.isEmpty() && (covers || earlier.isEmpty()) ? record.archivedSeconds() : seconds;
                (covers ? present : earlier).add(new Copy(store, record.location()));
            }
        }
        boolean simple = !present.isEmpty()
                && stat.isRegular()
                && stat.size() <= PackWriter.FILE_BYTES
                && StagedFile.isWhollyOffline(stat.size(), stat.onlineBlocks(), stat.offlineBlocks());
        return new OfflineFile(
                file.ino(),
                stat.offlineBlocks() * VolumeFile.BLOCK,
                simple,
                List.copyOf(present.isEmpty() ? earlier : present),
                seconds);
    }

    public @Nullable CopyLocation locationIn(ArchiveStore store) {
        for (Copy copy : copies) {
            if (copy.store().id() == store.id()) {
                return copy.location();
            }
        }
        return null;
    }

    /** Returns a key that is the same for files whose copies are in the same objects. */
    String objects() {
        if (copies.size() == 1) {
            return copies.getFirst().location().object();
        }
        return copies.isEmpty()
                ? "inode " + Long.toUnsignedString(ino)
                : String.join(
                        " ",
                        copies.stream().map(copy -> copy.location().object()).toList());
    }

    /** Returns the stores from which the file may be staged: those with a copy, or all if no copy is known. */
    List<ArchiveStore> stores(StoreSet all) {
        return copies.isEmpty() ? all.all() : copies.stream().map(Copy::store).toList();
    }
}
