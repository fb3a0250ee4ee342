package org.scoutfs.app.bulk;

import java.io.IOException;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.error.FsException;

/** Files as they were at one moment, by their inode numbers: what {@link EarlierFilesCommand} copies. One thread. */
public interface EarlierFiles {
    /**
     * An inode.
     *
     * @param target of a symbolic link; null if it is none, or not known
     */
    record Inode(FileStat stat, List<Xattr> xattrs, byte @Nullable [] target, boolean retention) {}

    record Name(byte[] name, long ino) {}

    /** The names in a directory. The inode of a name can be asked for until the next call. */
    interface Names extends AutoCloseable {
        /** Returns null after the last one. */
        @Nullable
        Name next() throws FsException, IOException;

        @Override
        default void close() {}
    }

    /** Contents of one file; zeros where it has holes. */
    interface Bytes extends Contents, AutoCloseable {
        @Override
        void close() throws IOException;
    }

    /** Null if it is not known. */
    @Nullable
    Inode inode(long ino) throws FsException, IOException;

    /**
     * Lists a directory. It reads ahead the contents of only those files whose names and sizes {@code wanted} accepts.
     */
    Names names(long directory, BiPredicate<byte[], Long> wanted);

    /** Returns the records of the contents that a file gets; none if they are not known. */
    default List<ArchiveRecord> records(long ino) throws FsException, IOException {
        return List.of();
    }

    /** Which contents a file gets; {@link #inode} has their size and time. */
    Outcome outcome(long ino) throws FsException, IOException;

    /**
     * @throws org.scoutfs.archive.backend.ColdObjectException after it has ordered the restore; so may reads
     * @throws IOException if the contents cannot be had
     */
    Bytes open(long ino) throws FsException, IOException;
}
