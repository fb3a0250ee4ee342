package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** Transfers the ownership of a store to another volume. The former owner can still stage from it. */
public final class Handover {
    /**
     * The token that a store's {@link StoreHistory} gets in a handover. It matches no volume's token, so the next agent
     * begins a new history.
     */
    private static final String TOKEN = "given";

    private Handover() {}

    /**
     * Returns whether a volume may adopt a store: it has owned the store before, or was restored to replace the owner.
     */
    public static boolean mayAdopt(Volume volume, ArchiveStore store) throws FsException {
        return store.allowsReader(volume.fsid()) || Ownership.isSuccessor(volume, store);
    }

    /**
     * Gives a store to a restored volume. The restored state becomes the store's latest state, because the volume may
     * be lost again before its agent has written one.
     *
     * @param history the same for all stores, and later than all their histories
     * @param all the catalogs of the stores that the restore has used
     */
    public static void giveToRestored(
            Host host, ArchiveStore store, CatalogState state, HistoryId history, List<Catalog> all, long fsid)
            throws IOException {
        endHistory(store);
        Catalog catalog = store.catalog(host);
        try {
            CatalogCopier copier = new CatalogCopier(catalog);
            for (Catalog other : all) {
                CatalogState renewed = other.latest();
                if (renewed != null && renewed.history().equals(history)) {
                    copier.copyLatest(renewed, all);
                    return;
                }
            }
            if (!catalog.has(state)) {
                copier.copyLatest(state, all);
            }
            catalog.republish(state, history, 0, host.clock().wallTime().seconds());
        } catch (IOException e) {
            // The store is handed over anyway. The first agent writes a complete state.
        } finally {
            store.giveTo(fsid);
        }
    }

    /** Gives a store to a volume that {@link #mayAdopt} it. */
    public static void giveToMounted(ArchiveStore store, Volume volume) throws IOException {
        endHistory(store);
        store.giveTo(volume.fsid());
    }

    /**
     * Takes a retired store away from its volume, which can still stage from it. A volume that goes back to a snapshot
     * forgets that the store is retired, but it archives only into stores that it owns.
     */
    public static void takeFromVolume(Volume volume, ArchiveStore store) throws IOException {
        if (Ownership.isOwner(volume, store)) {
            store.giveTo(Ownership.NO_VOLUME);
        }
    }

    /** Gives a store back to the volume that has retired it. Its history goes on, if the volume still has its token. */
    public static void giveBack(ArchiveStore store, Volume volume) throws IOException {
        store.giveTo(volume.fsid());
    }

    /** Returns whether a volume has retired a store, and so may take it back. */
    public static boolean wasRetiredBy(Volume volume, ArchiveStore store) {
        return store.fsid() == Ownership.NO_VOLUME && store.allowsReader(volume.fsid());
    }

    private static void endHistory(ArchiveStore store) throws IOException {
        store.check(Need.WRITE);
        store.raiseVersion();
        new StoreHistory(
                        TOKEN, "none", StoreHistory.nextBegins(StoreHistory.read(store.storage())), StorePosition.START)
                .write(store.storage());
    }
}
