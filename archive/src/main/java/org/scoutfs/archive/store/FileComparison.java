package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Compares the contents of a file on the data device with the checksums of its copy. It reads no contents from the
 * store.
 */
public final class FileComparison {
    private static final long PART = ArchiveStore.PART_BYTES;

    private FileComparison() {}

    /** Opens the checksums of the copy, as {@link ArchiveStore#openTable} does. */
    @FunctionalInterface
    public interface Table {
        StoredObject open() throws IOException;
    }

    /** Is called before each part is read, and can stop the comparison. */
    @FunctionalInterface
    public interface Progress {
        /**
         * Announces a read of the given size.
         *
         * @return whether to continue
         */
        boolean before(long bytes) throws FsException, InterruptedException;
    }

    /**
     * Returns the first range that differs, or null if none does or {@code progress} stopped the comparison. The caller
     * must check afterwards that the file has not changed.
     *
     * @param file must be online, and opened to bypass the cache
     * @throws org.scoutfs.archive.backend.ObjectException if the checksums cannot be read
     */
    public static VolumeFile.@Nullable Range firstDifference(
            VolumeFile file, Table table, ArchiveRecord record, Progress progress)
            throws FsException, IOException, InterruptedException {
        long size = record.size();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(VolumeFile.wholeBlocks(Math.min(PART, size)), VolumeFile.BLOCK);
            if (size <= PackWriter.FILE_BYTES) {
                boolean same = !progress.before(size)
                        || file.readFully(0, buffer, size) && record.object().isOf(buffer.asSlice(0, size));
                return same ? null : new VolumeFile.Range(0, size);
            }
            try (StoredObject object = table.open()) {
                for (long part = next(file, object, 0); part < object.endPart(); part = next(file, object, part + 1)) {
                    long bytes = Math.min(PART, size - part * PART);
                    if (!progress.before(bytes)) {
                        return null;
                    }
                    if (!file.readFully(part * PART, buffer, bytes)
                            || !object.table().matches(part, buffer.asSlice(0, bytes))) {
                        return new VolumeFile.Range(part * PART, part * PART + bytes);
                    }
                }
                return null;
            }
        }
    }

    /** Returns the first part at or after {@code part} that has data in the file or in its copy. */
    private static long next(VolumeFile file, StoredObject object, long part) throws FsException {
        long data = part < object.endPart() ? file.nextData(part * PART) : -1;
        return Math.min(object.nextStored(part), data < 0 ? object.endPart() : data / PART);
    }
}
