package org.scoutfs.archive.rules;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;

/** Reads the {@link FileStatus} of many files at once. Thread-safe. */
public final class FileStatuses {
    private final Set<Long> wanted;
    private final Set<Long> unusable;

    private final RuleBook book;

    public FileStatuses(ArchiveContext context) throws FsException {
        Volume volume = context.volume();
        StoreSet stores = context.stores();
        this.book = RuleBook.of(volume, stores.settings(), context.log());
        this.wanted = stores.wanted(volume);
        this.unusable = stores.unusable();
    }

    public RuleBook book() {
        return book;
    }

    public VolumeIndexes indexes() {
        return book.indexes();
    }

    /**
     * Returns the statuses of files, in the order of the list. Inodes that have no name or cannot be read are left out.
     */
    public List<FileStatus> read(List<Long> inos) throws FsException {
        List<RuledFile> files = inos.isEmpty() ? List.of() : book.find(inos).inodes();
        return files.stream().map(file -> FileStatus.of(file, wanted, unusable)).toList();
    }

    /** Returns the status of one file; null if the inode has no name or cannot be read. */
    public @Nullable FileStatus read(long ino) throws FsException {
        List<FileStatus> found = read(List.of(ino));
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Reads the facts of files, without their rules and names. Inodes that have no name are left out. */
    public List<FileFacts> facts(List<Long> inos, VolumeIndexes.Failed failed) throws FsException {
        return indexes().facts(inos, false, failed);
    }
}
