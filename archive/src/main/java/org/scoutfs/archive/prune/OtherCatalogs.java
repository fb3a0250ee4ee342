package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogPruner;
import org.scoutfs.archive.catalog.LatestState;
import org.scoutfs.archive.inventory.NeedReader;
import org.scoutfs.archive.pool.Inheritance;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/**
 * Keeps the copies that the states of the volume's other stores name. Each store has its own catalog, so another one
 * may have a file that the pruned store's states have missed or lost, while a rule has put its only copy here.
 */
final class OtherCatalogs {
    private OtherCatalogs() {}

    /** Adds what those states need that the same prune would leave in the other stores. It changes nothing there. */
    static void read(PruneContext run, List<ArchiveStore> others, NeedReader needs) throws FsException, IOException {
        for (ArchiveStore other : others) {
            other.checkPresent();
            CatalogPruner states =
                    Prune.pruner(new Catalog(other.storage(), run.host().clock()), other, run.now(), true);
            try {
                states.removeStates(run.options().keepStatesSeconds());
                LatestState _ = states.forEachKeptInode((state, ino, inode) -> {
                    run.report().read();
                    needs.readInode(other.id(), state, ino, inode);
                });
            } catch (CatalogPruner.DamagedStateException e) {
                // The prune of that store reports the damage. All its sound states count.
                List<String> _ = needs.readCatalog(other.id(), other.storage());
            }
            for (Inheritance inherited : Inheritance.in(other)) {
                Catalog catalog = new Catalog(inherited.storage(), run.host().clock());
                if (!InheritancePruner.isExpired(
                        run.volume(), inherited, catalog, run.options().keepStatesSeconds(), run.now())) {
                    List<String> _ = needs.readCatalog(inherited.retired(), inherited.storage());
                }
            }
            // A directory that was unmounted meanwhile has looked empty.
            other.checkPresent();
        }
    }
}
