package org.scoutfs.archive.store;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.format.Timespec;

/**
 * The data version, size and modification time that a file had when its offline blocks were released. Nothing changes
 * what an offline block holds, so the file's record of that data version identifies their contents.
 */
public record OfflineContents(long version, long size, Timespec mtime) {
    /**
     * Returns the contents of a file's offline blocks. They are its current data version, unless it has changed while
     * blocks were offline.
     */
    public static OfflineContents of(long ino, VolumeFile file, VolumeFile.State state, List<ArchiveStore> stores)
            throws FsException {
        List<ArchiveRecord> records = records(ino, file, stores);
        boolean current = records.stream().anyMatch(record -> record.version() == state.version());
        return of(ino, current ? null : file.record(OfflineVersion.NAME), state, records);
    }

    /**
     * Returns the contents of a file's offline blocks, from attributes that were already read.
     *
     * @param note the value of the file's attribute {@link OfflineVersion#NAME}
     */
    public static OfflineContents of(
            long ino, @Nullable String note, VolumeFile.State state, List<ArchiveRecord> records) {
        OfflineContents present = new OfflineContents(state.version(), state.size(), state.mtime());
        OfflineContents archived = lastArchived(state, records);
        if (archived != null && archived.version == state.version()) {
            return present;
        }
        OfflineVersion noted = OfflineVersion.parse(note);
        if (noted == null || !noted.isValid(ino, state.version(), state.offline())) {
            return present;
        }
        // Prefer an archived data version that is later than the one in the attribute. That version was online, so the
        // kernel module has released it since and left the attribute stale.
        return archived != null && isBefore(noted.version(), archived.version)
                ? archived
                : new OfflineContents(noted.version(), noted.size(), noted.mtime());
    }

    /** Returns the latest data version of a file that any of the stores has, or null if none has a copy. */
    public static @Nullable OfflineContents lastArchived(
            long ino, VolumeFile file, VolumeFile.State state, List<ArchiveStore> stores) throws FsException {
        return lastArchived(state, records(ino, file, stores));
    }

    private static List<ArchiveRecord> records(long ino, VolumeFile file, List<ArchiveStore> stores)
            throws FsException {
        List<ArchiveRecord> records = new ArrayList<>();
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (record != null) {
                records.add(record);
            }
        }
        return records;
    }

    private static @Nullable OfflineContents lastArchived(VolumeFile.State state, List<ArchiveRecord> records) {
        OfflineContents archived = null;
        for (ArchiveRecord record : records) {
            if (!isBefore(state.version(), record.version())
                    && (archived == null || isBefore(archived.version, record.version()))) {
                archived = new OfflineContents(record.version(), record.size(), record.mtime());
            }
        }
        return archived;
    }

    /**
     * Whether a record of the file covers these contents although its data version is earlier. That happens if the file
     * has only grown by fallocate, on a mount that does not note the data version of offline blocks
     * ({@link OfflineVersion}).
     */
    public boolean grewSince(ArchiveRecord record) {
        return isBefore(record.version(), version)
                && record.size() < size
                && record.mtime().equals(mtime);
    }

    private static boolean isBefore(long version, long other) {
        return Long.compareUnsigned(version, other) < 0;
    }
}
