package org.scoutfs.archive.past;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.PathHistory.Stored;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/** A file or directory under one of the names that it had in a state of the catalog. Not thread-safe. */
public interface EarlierFile {
    /** A file as a listing shows it, with what the archive had of its contents. */
    record Listed(long ino, CatalogInode inode, Stored stored) {}

    /**
     * What a restore gives a name.
     *
     * @param inode has the size and time of the contents, and only the attributes that are restored
     * @param records the records of the contents; none if the asker may not know them
     */
    record Version(long ino, CatalogInode inode, Outcome outcome, List<ArchiveRecord> records, Opener contents) {}

    /** Opens the contents of a version. */
    @FunctionalInterface
    interface Opener {
        /**
         * Opens the contents.
         *
         * @throws org.scoutfs.archive.backend.ColdObjectException after it has ordered their restore; so may reads
         */
        Bytes open() throws FsException, IOException;
    }

    /** The contents of a file, which are read from the start to the end. */
    interface Bytes extends AutoCloseable {
        /** Returns the first offset at or after this one that is not in a hole; at least the size if there is none. */
        long nextData(long offset) throws FsException, IOException;

        /**
         * Returns the number of bytes read. The agent gives only those at the offset that {@link #nextData} has found.
         */
        long read(long offset, MemorySegment to) throws FsException, IOException;

        @Override
        default void close() {}
    }

    /** The entries of a directory. */
    interface Names extends AutoCloseable {
        /** Returns null after the last entry. */
        @Nullable
        EarlierFile next() throws FsException, IOException;

        @Override
        default void close() {}
    }

    byte[] name();

    Listed listed() throws FsException, IOException;

    Version version() throws FsException, IOException;

    /** Lists a directory without reading contents ahead. */
    default Names names() {
        return names(null);
    }

    /**
     * Lists a directory.
     *
     * @param wanted accepts the names and sizes of the files whose contents will be read; null for none
     */
    Names names(@Nullable BiPredicate<byte[], Long> wanted);
}
