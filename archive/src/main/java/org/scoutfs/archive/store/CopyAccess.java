package org.scoutfs.archive.store;

import java.io.IOException;
import org.scoutfs.archive.backend.ColdObjectException;

/** How a {@link CopyReader} opens copies, and what it does about those that cannot be read at once. */
public interface CopyAccess {
    /**
     * The access for the contents of a file in the volume. A copy on a medium that is not loaded is not ordered here,
     * but through a stage request.
     */
    CopyAccess RECALL = new CopyAccess() {};

    /** The access for background work: it skips stores that are down, so that they cannot delay it. */
    CopyAccess BACKGROUND = new CopyAccess() {
        @Override
        public boolean triesStoresThatAreDown() {
            return false;
        }
    };

    /** The access for checks: it never orders the restore of a cold copy. */
    CopyAccess CHECK = new CopyAccess() {
        @Override
        public void orderRestore(Copy copy, ColdObjectException cold) {
            // Order nothing, because the provider would bill the restore.
        }
    };

    /** The access for contents that nobody has asked for yet: it orders no restore, and skips stores that are down. */
    CopyAccess AHEAD = new CopyAccess() {
        @Override
        public void orderRestore(Copy copy, ColdObjectException cold) {
            // The restore is ordered when somebody asks for the contents.
        }

        @Override
        public boolean triesStoresThatAreDown() {
            return false;
        }
    };

    /** The access for a check of the copy at exactly its location. It neither asks the table, nor orders a restore. */
    CopyAccess EXACT = new CopyAccess() {
        @Override
        public StoredObject open(Copy copy) throws IOException {
            return copy.store().openAt(copy.location(), copy.store().layout()::open);
        }

        @Override
        public void orderRestore(Copy copy, ColdObjectException cold) {
            // The caller compares a cold copy with its checksum.
        }
    };

    /** The access for contents that no file of the volume refers to, such as those of a deleted file. */
    CopyAccess EARLIER = new CopyAccess() {
        @Override
        public StoredObject open(Copy copy) throws IOException {
            return copy.store().open(copy.location(), copy.store().layout()::openEarlier);
        }

        @Override
        public void orderRestore(Copy copy, ColdObjectException cold) throws IOException {
            if (cold instanceof UnloadedException) {
                copy.store().layout().loadEarlier(copy.location());
            } else {
                copy.store().storage().orderRestore(cold.name());
            }
        }
    };

    default StoredObject open(Copy copy) throws IOException {
        return copy.store().open(copy.location());
    }

    /** Orders the restore of a cold copy, so that it can be read later. */
    default void orderRestore(Copy copy, ColdObjectException cold) throws IOException {
        if (!(cold instanceof UnloadedException)) {
            copy.store().storage().orderRestore(cold.name());
        }
    }

    /**
     * Whether the calling thread has a medium of this store in a drive. If so, this store is tried first, and on the
     * calling thread.
     */
    default boolean hasLoaded(ArchiveStore store) {
        return false;
    }

    /** Whether a store that is down is still tried when no other store has the contents. */
    default boolean triesStoresThatAreDown() {
        return true;
    }
}
