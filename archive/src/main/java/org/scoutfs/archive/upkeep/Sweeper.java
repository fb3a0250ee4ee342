package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/** Finds the spare copies of a kind of store that has no objects to delete, and notes them. */
public interface Sweeper {
    /** What a sweeper may ask of a prune. */
    interface Job {
        ArchiveStore store();

        /** Returns the Unix time after which copies were written that have to stay. */
        long cutOff();

        boolean isDryRun();

        /** Returns the records by which files and kept states want one version from this store. */
        List<ArchiveRecord> wanted(long ino, long version) throws IOException;

        /** Returns whether a file or a state may come to want a version, or cannot be asked. */
        boolean isInDoubt(long ino, long version) throws FsException, IOException;

        /** Condemns a spare copy, and returns whether it has been that for long enough to be given up. */
        boolean condemn(String name, long bytes) throws IOException;

        /** Throws if the decisions of this prune are no longer valid. */
        void check() throws FsException, IOException;

        void kept(long copies);

        /** Counts copies that are given up. */
        void removed(String what, long copies, long bytes);

        void problem(String text);

        void line(String text);
    }

    void sweep(Job job) throws FsException, IOException;
}
