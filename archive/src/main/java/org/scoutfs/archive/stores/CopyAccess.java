package org.scoutfs.archive.stores;

import java.io.IOException;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnloadedException;

/** How a {@link CopyReader} opens copies, and what it does about those that cannot be read at once. */
public interface CopyAccess {
    /** For the contents of a file in the volume. A copy that is not loaded comes through the queue of requests. */
    CopyAccess RECALL = new CopyAccess() {};

    /** For work that can wait for a store that is down, and must not be held up by it. */
    CopyAccess BACKGROUND = new CopyAccess() {
        @Override
        public boolean triesStoresThatAreDown() {
            return false;
        }
    };

    /** For a check that leaves cold copies where they are. */
    CopyAccess CHECK = new CopyAccess() {
        @Override
        public void order(Copy copy, ColdObjectException cold) {
            // A restore would be billed.
        }
    };

    /** For contents that no file of the volume names, such as those of a deleted file. */
    CopyAccess EARLIER = new CopyAccess() {
        @Override
        public StoredObject open(Copy copy) throws IOException {
            return copy.store().open(copy.place(), copy.store().layout()::openEarlier);
        }

        @Override
        public void order(Copy copy, ColdObjectException cold) throws IOException {
            if (cold instanceof UnloadedException) {
                copy.store().layout().loadEarlier(copy.place());
            } else {
                copy.store().storage().orderRestore(cold.name());
            }
        }
    };

    default StoredObject open(Copy copy) throws IOException {
        return copy.store().open(copy.place());
    }

    /** Has a cold copy brought to where it can be read. */
    default void order(Copy copy, ColdObjectException cold) throws IOException {
        if (!(cold instanceof UnloadedException)) {
            copy.store().storage().orderRestore(cold.name());
        }
    }

    /** Whether the calling thread has a medium of this store in a drive. It then reads that store first, itself. */
    default boolean hasLoaded(ArchiveStore store) {
        return false;
    }

    /** Whether a store that is down is asked all the same when no other has the contents. */
    default boolean triesStoresThatAreDown() {
        return true;
    }
}
