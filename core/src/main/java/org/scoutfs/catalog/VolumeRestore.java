package org.scoutfs.catalog;

import java.io.IOException;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.Restoration;

/**
 * Makes all files of a catalog in a new volume, with the numbers and attributes that they had. Contents of regular
 * files are offline: an archive agent brings them back when they are read.
 *
 * <p>The volume must be empty, and nobody else may use it before {@link #run} has returned. If it fails or is cut off,
 * the volume is of no use until {@link #resume} has completed it.
 *
 * <p>Reads the catalog twice: an inode's own items name the directories that it is in, which may come behind it. The
 * first pass sorts those, in a temporary file of about 35 bytes and its name for each entry.
 */
public final class VolumeRestore {
    /** Says what contents a regular file gets; the caller knows which version is in the store. */
    @FunctionalInterface
    public interface Contents {
        /**
         * What a store has of a file.
         *
         * @param size in bytes
         */
        record Version(long size, long dataVersion, Timespec mtime) {}

        /**
         * The version to restore, asked once for each regular file. Null if the store has nothing of it: then it is
         * empty. Must not use the volume.
         */
        @Nullable
        Version of(long ino, CatalogInode inode) throws FsException, IOException;
    }

    /** Is told now and then how far it is. */
    @FunctionalInterface
    public interface Progress {
        /** @param allInodes 0 while they are still counted */
        void at(long inodes, long allInodes);
    }

    /**
     * What was restored.
     *
     * @param entries names in directories
     * @param emptied files that had contents of which the store has nothing
     * @param leftOut entries without an inode, and inodes without an entry. A sound catalog has none
     */
    public record Result(long inodes, long entries, long emptied, long leftOut) {}

    private static final long ENTRIES_BYTES = 32 << 20;

    /**
     * The names of a larger directory are sorted by their hashes before they are written, or each transaction would
     * change all of it.
     */
    private static final long LARGE_DIRECTORY_BYTES = 16 << 20;

    private final FileSystem volume;
    private final CatalogSource source;
    private final Contents contents;
    private final Progress progress;
    private final long entriesBytes;
    private final long largeBytes;

    /** @param volume that was mounted for this */
    public VolumeRestore(FileSystem volume, CatalogSource source, Contents contents, Progress progress) {
        this(volume, source, contents, progress, ENTRIES_BYTES, LARGE_DIRECTORY_BYTES);
    }

    /**
     * As the other.
     *
     * @param entriesBytes of entries kept in memory at a time
     * @param largeBytes of the names in a directory that counts as large
     */
    VolumeRestore(
            FileSystem volume,
            CatalogSource source,
            Contents contents,
            Progress progress,
            long entriesBytes,
            long largeBytes) {
        this.volume = volume;
        this.source = source;
        this.contents = contents;
        this.progress = progress;
        this.entriesBytes = entriesBytes;
        this.largeBytes = largeBytes;
    }

    /**
     * Restores everything; durable on return.
     *
     * @throws FsException ENOTEMPTY if the volume is not new; what else is wrong with the volume or the catalog, and
     *     with which inode
     * @throws IOException if the catalog cannot be read
     */
    public Result run() throws FsException, IOException {
        return Objects.requireNonNull(restore(false));
    }

    /**
     * Goes on with a restore that was cut off. It reads all of the catalog again, and writes only what is missing.
     *
     * @return null if the volume has no unfinished restore of exactly these records; it is then unchanged
     */
    public @Nullable Result resume() throws FsException, IOException {
        return restore(true);
    }

    private @Nullable Result restore(boolean resumes) throws FsException, IOException {
        try (Restoration restoration = volume.restoration();
                SortedEntries entries = new SortedEntries(entriesBytes)) {
            if (!resumes) {
                restoration.requireNew();
            } else if (!restoration.isUnfinished()) {
                return null;
            }
            CatalogSurvey survey = new CatalogSurvey(entries, progress);
            long fingerprint = survey(new CatalogReader(survey, largeBytes));
            survey.check(restoration.formatVersion());
            if (!resumes) {
                restoration.reserve(restoration.firstUnusedIno(survey.nextIno()));
                restoration.beginResumable(fingerprint);
            } else if (!restoration.resume(fingerprint)) {
                return null;
            }
            entries.sort();
            RestoredInodes inodes =
                    new RestoredInodes(restoration, entries, contents, done -> progress.at(done, survey.inodes()));
            CatalogReader reader = new CatalogReader(inodes, largeBytes);
            source.forEach(record -> {
                reader.record(record);
                // The next one may be far away.
                restoration.pause();
            });
            Result result = inodes.finish();
            restoration.quotaRules(survey.quotaRules());
            restoration.finish();
            return result;
        }
    }

    /** Reads the catalog for the first time. Returns a number that differs for other records. */
    private long survey(CatalogReader reader) throws FsException, IOException {
        CRC32C crc = new CRC32C();
        long[] keys = {largeBytes};
        source.forEach(record -> {
            crc.update(record.value());
            keys[0] = (keys[0] * 31 + record.ino()) * 31 + record.part();
            reader.record(record);
        });
        return keys[0] << Integer.SIZE | crc.getValue();
    }
}
