package org.scoutfs.archive.stage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.StagedFile;

/**
 * A file that is to be staged, as far as its facts show where the contents are. It only plans and orders the work: the
 * volume compares the version, and {@link Sources} has the last word on files that are not simple.
 *
 * @param bytes that are offline, in whole blocks
 * @param simple small, wholly offline, and archived as it is: it can be staged in a batch
 * @param copies of any version, in the order of the stores
 */
record OfflineFile(long ino, long bytes, boolean simple, List<Copy> copies) {
    /** The order in which a store was written. */
    static final Comparator<OfflineFile> STORE_ORDER = Comparator.comparingLong(OfflineFile::archivedSeconds)
            .thenComparing(OfflineFile::objects)
            .thenComparingLong(OfflineFile::ino);

    record Copy(ArchiveStore store, Place place, long archivedSeconds) {}

    static boolean isOffline(FileFacts file) {
        return file.stat().isRegular() && file.stat().offlineBlocks() > 0;
    }

    static OfflineFile of(FileFacts file, List<ArchiveStore> stores) {
        FileStat stat = file.stat();
        List<Copy> present = new ArrayList<>();
        List<Copy> earlier = new ArrayList<>();
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(file, store);
            if (record != null) {
                (record.covers(VolumeFile.State.of(file)) ? present : earlier)
                        .add(new Copy(store, record.place(), record.archivedSeconds()));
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
                List.copyOf(present.isEmpty() ? earlier : present));
    }

    boolean isOnlyOnTape() {
        return !copies.isEmpty() && copies.stream().allMatch(copy -> copy.store.isTape());
    }

    @Nullable
    Place placeIn(ArchiveStore store) {
        for (Copy copy : copies) {
            if (copy.store == store) {
                return copy.place;
            }
        }
        return null;
    }

    /** The same for files that lie in the same packs; empty if it has no copy. */
    String objects() {
        return String.join(" ", copies.stream().map(copy -> copy.place.object()).toList());
    }

    /** The same for files that have copies in the same stores. */
    String stores() {
        return String.join(
                " ", copies.stream().map(copy -> copy.store.location()).toList());
    }

    private long archivedSeconds() {
        return copies.isEmpty() ? 0 : copies.getFirst().archivedSeconds;
    }
}
