package org.scoutfs.archive.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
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
     * be lost again before its agent has written one. If that state came from another store, this store's state of the
     * same time is used.
     */
    public static void giveToRestored(Host host, ArchiveStore store, CatalogState state, long fsid) throws IOException {
        Catalog catalog = new Catalog(store.storage(), host.clock(), host.random()::nextLong);
        CatalogState same = catalog.states().contains(state) ? state : catalog.at(state.unixSeconds());
        CatalogState begin = same == null ? catalog.latest() : same;
        // This store may have missed the latest states. Its state then keeps its old time, so that a later restore sees
        // that another store's is newer.
        boolean mayLag = !state.equals(begin);
        endHistory(store, catalog);
        try {
            if (begin != null && mayLag) {
                catalog.republishWithItsTime(begin);
            } else if (begin != null) {
                catalog.republish(begin);
            }
        } catch (ObjectException e) {
            // This store's catalog is damaged, but the store is handed over anyway. The first agent will write a
            // complete state.
        }
        store.giveTo(fsid);
    }

    /** Gives a store to a volume that {@link #mayAdopt} it. */
    public static void giveToMounted(Host host, ArchiveStore store, Volume volume) throws IOException {
        endHistory(store, new Catalog(store.storage(), host.clock(), host.random()::nextLong));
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

    private static void endHistory(ArchiveStore store, Catalog catalog) throws IOException {
        store.checkOwner();
        StoreHistory history = StoreHistory.read(store.storage());
        List<Integer> begins = new ArrayList<>(history == null ? List.of() : history.begins());
        CatalogState latest = catalog.latest();
        begins.add(latest == null ? 0 : latest.number() + 1);
        new StoreHistory(TOKEN, "none", begins, StorePosition.START).write(store.storage());
    }
}
