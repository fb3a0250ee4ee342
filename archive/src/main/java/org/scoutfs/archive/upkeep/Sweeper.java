package org.scoutfs.archive.upkeep;

import java.io.IOException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.error.FsException;

/**
 * Lists the copies of a kind of store that has no objects to delete, and notes those that a prune gives up. They stay
 * on their media until {@link Gate#wantedOn} lets these be erased.
 */
public interface Sweeper {
    /** The decisions of a prune in one store. */
    interface Job {
        ArchiveStore store();

        /** Returns the Unix time after which copies were written that have to stay. */
        long cutOff();

        boolean isDryRun();

        /**
         * Returns whether a file or a state wants a copy, or may come to. Its digest and its length are not needed.
         *
         * @param seconds the Unix time at which the store got it
         */
        boolean isWanted(CopyLocation copy, long seconds) throws FsException, IOException;

        /** Condemns a part of a spare copy, and returns whether that has been spare for long enough to be given up. */
        boolean condemn(String name, long copies, long bytes) throws IOException;

        /** Throws if the decisions of this prune are no longer valid. */
        void check() throws FsException, IOException;

        void kept(long copies);

        /** Counts copies that are given up. */
        void removed(String what, long copies, long bytes);

        void problem(String text);
    }

    void sweep(Job job) throws FsException, IOException;

    /**
     * Deletes what a store has cached of its media. Returns what a purge leaves on them, with the remedy; or nothing.
     */
    default String finishPurge(ArchiveStore store, String name) throws IOException {
        return "";
    }
}
