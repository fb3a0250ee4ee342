package org.scoutfs.catalog;

import java.io.IOException;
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
 * the volume is of no use: make it anew.
 *
 * <p>Reads the catalog at least twice: an inode's own items name the directories that it is in, which may come behind
 * it. Each pass keeps as many of those as fit into an eighth of the heap.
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

    private static final int HEAP_PART = 8;
    private static final long MAX_ENTRIES_BYTES = 2L << 30;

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
        this(
                volume,
                source,
                contents,
                progress,
                Math.min(MAX_ENTRIES_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PART),
                LARGE_DIRECTORY_BYTES);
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
        try (Restoration restoration = volume.restoration()) {
            restoration.requireNew();
            SortedEntries entries = new SortedEntries(SortedEntries.Place.FIRST, entriesBytes);
            CatalogSurvey survey = new CatalogSurvey(entries, progress);
            source.forEach(new CatalogReader(survey, largeBytes));
            survey.check(restoration.formatVersion());
            restoration.reserve(restoration.firstUnusedIno(survey.nextIno()));
            RestoredInodes inodes =
                    new RestoredInodes(restoration, contents, done -> progress.at(done, survey.inodes()));
            for (SortedEntries present = entries; present != null; ) {
                present = writePass(restoration, inodes, present);
            }
            Result result = inodes.finish();
            restoration.quotaRules(survey.quotaRules());
            restoration.finish();
            return result;
        }
    }

    /** Writes the inodes that the entries are for; returns the entries of the next pass, null after the last. */
    private @Nullable SortedEntries writePass(Restoration restoration, RestoredInodes inodes, SortedEntries entries)
            throws FsException, IOException {
        entries.sort();
        SortedEntries.Place end = entries.end();
        SortedEntries following = end == null ? null : new SortedEntries(end, entriesBytes);
        inodes.begin(entries, following);
        CatalogReader reader = new CatalogReader(inodes, largeBytes);
        source.forEach(record -> {
            reader.record(record);
            // The next one may be far away.
            restoration.pause();
        });
        inodes.endPass();
        return following;
    }
}
