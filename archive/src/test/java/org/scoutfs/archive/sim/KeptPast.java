package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.error.FsException;

/** Checks that the stores keep all archived versions that the states have, also those of retired stores. */
final class KeptPast {
    private final World world;

    /** The copies that the stores had for their states when this was made. */
    private final Map<ArchiveRecord, SimulatedStore> versions = new LinkedHashMap<>();

    private final int damages;

    KeptPast(World world) throws FsException, IOException {
        this.world = world;
        this.damages = damages();
        for (SimulatedStore store : world.stores) {
            for (ArchiveRecord record :
                    records(store, state -> !store.hasGivenUp(state) && !world.prunedStates.contains(state))) {
                if (record.store() == store.direct().id() && store.read(record) != null) {
                    versions.put(record, store);
                }
            }
        }
    }

    private int damages() {
        return world.events.getOrDefault(Event.CATALOG_DAMAGED, 0);
    }

    /** Returns the records of the sound states of a store. */
    private static Set<ArchiveRecord> records(SimulatedStore store, Predicate<CatalogState> which)
            throws FsException, IOException {
        Set<ArchiveRecord> records = new LinkedHashSet<>();
        for (CatalogState state : store.catalog().states()) {
            if (which.test(state) && !store.wasDamaged(state)) {
                for (SeenTree.Inode inode :
                        SeenTree.of(store.catalog().lookup(state)).paths.values()) {
                    records.addAll(
                            ArchiveRecord.valid(inode.ino(), inode.stored()).keySet());
                }
            }
        }
        return records;
    }

    /** However prune has thinned the states, one of them still names each of these versions, and its copy is there. */
    void requireVersions() throws FsException, IOException {
        Set<ObjectName> named = new HashSet<>();
        for (SimulatedStore store : world.stores) {
            records(store, _ -> true).forEach(record -> named.add(record.object()));
        }
        for (Map.Entry<ArchiveRecord, SimulatedStore> version : versions.entrySet()) {
            ArchiveRecord record = version.getKey();
            SimulatedStore store = version.getValue();
            world.require(
                    (named.contains(record.object()) || damages() > damages)
                            && (store.read(record) != null || store.wasDamaged(record)),
                    "%s has lost an archived version: %s",
                    store,
                    record.location());
        }
    }

    /**
     * The heir has the contents that a retired store has for each state, unless the state has a later version of that
     * file.
     */
    static void requireInherited(World world, SimulatedStore retired) throws FsException, IOException {
        SimulatedStore heir = retired.heir;
        for (CatalogState state : heir.catalog().states()) {
            if (heir.wasDamaged(state)
                    || heir.hasGivenUp(state)
                    || retired.hasGivenUp(state)
                    || world.prunedStates.contains(state)) {
                continue;
            }
            for (SeenTree.Inode inode :
                    SeenTree.of(heir.catalog().lookup(state)).paths.values()) {
                Map<ArchiveRecord, Boolean> all = ArchiveRecord.all(inode.ino(), inode.stored());
                for (ArchiveRecord record : all.keySet()) {
                    boolean counts = record.store() == retired.direct().id()
                            && all.entrySet().stream()
                                    .noneMatch(other ->
                                            !other.getValue() && other.getKey().version() > record.version());
                    SparseBytes bytes = counts ? retired.read(record) : null;
                    if (bytes != null) {
                        ArchiveRecord copy = heir.inherited(record);
                        world.require(
                                copy != null && (bytes.equals(heir.read(copy)) || heir.wasDamaged(copy)),
                                "%s has lost the inherited %s of %s",
                                heir,
                                record.location(),
                                state);
                        world.count(Event.INHERITED_COPY_CHECKED);
                    }
                }
            }
        }
    }
}
