package org.scoutfs.archive.tape.layout;

import java.io.IOException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.tape.cartridges.DeadCopies;
import org.scoutfs.archive.tape.cartridges.TapeData;

/** Reaches what only tape stores have. */
public final class TapeStores {
    private TapeStores() {}

    /** Whether the contents of a store are on cartridges. */
    public static boolean is(ArchiveStore store) {
        return store.layout() instanceof TapeLayout;
    }

    public static TapeData data(ArchiveStore store) {
        return layout(store).data();
    }

    /** Returns the notes that hold in the present history of the store. */
    public static DeadCopies deadCopies(ArchiveStore store) throws IOException {
        return new DeadCopies(store.storage(), store.history());
    }

    /** As {@link ArchiveStore#open(Place)}, with a reader for the contents. */
    public static StoredObject open(ArchiveStore store, CopyLocation place, TapeReader reader) throws IOException {
        return store.open(place, at -> layout(store).open(at, reader));
    }

    /**
     * While this is on, recalls order their copies from the agent that has the lock of the store, as those of a drill
     * must.
     */
    public static void readThroughOwner(ArchiveStore store, boolean on) {
        layout(store).readThroughOwner(on);
    }

    private static TapeLayout layout(ArchiveStore store) {
        if (store.layout() instanceof TapeLayout layout) {
            return layout;
        }
        throw new IllegalArgumentException(store.location() + " is no tape store");
    }
}
