package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.error.FsException;

/**
 * Checks what a store keeps beyond its whole states: the last versions of removed files, and the pasts of retired
 * stores.
 */
final class KeptPast {
    private final World world;
    private final SimulatedStore store;
    /** The last record of each inode of the present history. */
    private final Map<Long, ArchiveRecord> last = new TreeMap<>();

    /** Notes the removed files of the states that a store has now. */
    KeptPast(World world, SimulatedStore store) throws FsException, IOException {
        this.world = world;
        this.store = store;
        List<CatalogState> states =
                store.hasDamagedSegment() ? List.of() : store.catalog().lastHistory();
        for (CatalogState state : states) {
            for (SeenTree.Inode inode : kept(store.catalog(), state)) {
                ArchiveRecord record = ArchiveRecord.of(inode.ino(), inode.stored(), store.direct());
                last.compute(inode.ino(), (_, _) -> state.equals(states.getLast()) ? null : record);
            }
        }
    }

    private static List<SeenTree.Inode> kept(Catalog catalog, CatalogState state) throws FsException, IOException {
        CatalogLookup lookup = catalog.lookup(state);
        List<SeenTree.Inode> kept = new ArrayList<>();
        for (SeenTree.Inode inode : SeenTree.of(lookup).paths.values()) {
            if (lookup.keeps(inode.ino())) {
                kept.add(inode);
            }
        }
        return kept;
    }

    /** However prune has thinned the states, one of them still has each of these files. */
    void requireRemovedFiles() throws FsException, IOException {
        Set<ArchiveRecord> named = new HashSet<>();
        List<String> gaps = store.catalog()
                .forEachInode((_, ino, inode) ->
                        named.addAll(ArchiveRecord.all(ino, inode).keySet()));
        for (ArchiveRecord record : last.values()) {
            world.require(
                    (named.contains(record) || !gaps.isEmpty())
                            && (store.read(record) != null || store.wasDamaged(record)),
                    "%s has lost the last version of a removed file: %s",
                    store,
                    record.location());
        }
        if (store.catalog().allStates().stream().anyMatch(CatalogState::thinned)) {
            world.count(Event.STATE_THINNED);
        }
    }

    static Inheritance inheritance(SimulatedStore retired) {
        return new Inheritance(retired.heir.direct(), retired.direct().id());
    }

    /** Each state that the heir still has of a retired store has the contents that it has in that store. */
    static void requireInherited(World world, SimulatedStore retired) throws FsException, IOException {
        Inheritance inherited = inheritance(retired);
        Catalog catalog = SimulatedStore.catalog(inherited.storage());
        for (CatalogState state : catalog.allStates()) {
            for (SeenTree.Inode inode : kept(catalog, state)) {
                for (ArchiveRecord record : Arrays.asList(
                        ArchiveRecord.of(inode.ino(), inode.stored(), retired.direct()),
                        ArchiveRecord.interim(inode.ino(), inode.stored(), retired.direct()))) {
                    SparseBytes bytes = record == null ? null : retired.read(record);
                    if (bytes != null) {
                        ArchiveRecord copy = inherited.find(record);
                        world.require(
                                copy != null
                                        && (bytes.equals(retired.heir.read(copy)) || retired.heir.wasDamaged(copy)),
                                "%s has lost the inherited %s of %s",
                                retired.heir,
                                record.location(),
                                state);
                        world.count(Event.INHERITED_COPY_CHECKED);
                    }
                }
            }
        }
    }
}
