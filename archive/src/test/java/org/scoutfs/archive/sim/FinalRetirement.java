package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.restore.ContentsChoice;
import org.scoutfs.archive.restore.RestorePlan;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.Inheritance;
import org.scoutfs.archive.stores.KnownStore;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.error.FsException;

/** Retires one of two stores, which then is gone. Each kept state of either store still has all its contents. */
final class FinalRetirement {
    private static final int MAX_CALLS = 300;

    private final World world;
    private final VolumeLife life;
    private final Calm calm;
    private final SimulatedStore retired;
    private final SimulatedStore heir;

    FinalRetirement(World world, VolumeLife life, Calm calm) {
        this.world = world;
        this.life = life;
        this.calm = calm;
        this.retired = world.any(world.stores);
        this.heir = world.stores.get(1 - world.stores.indexOf(retired));
    }

    /** Begins and ends without agents. The caller reads all files afterwards. */
    void run() throws Exception {
        Map<CatalogState, Map<Long, SparseBytes>> before = new HashMap<>();
        for (SimulatedStore store : world.stores) {
            before.putAll(contents(SimulatedStore.together(world.stores), store.catalog()));
        }
        if (world.oneIn(2)) {
            life.agents.startAll(false);
        }
        if (world.has(Feature.KILLS)) {
            ProcessLife killed = life.commands.retire(retired, heir);
            killed.killAfter(world.random.nextInt(MAX_CALLS));
            life.await("retire ends", killed::isEnded);
        }
        if (!isRetired()) {
            life.await(life.commands.retire(retired, heir));
        }
        world.require(isRetired(), "%s is not retired", retired);
        calm.stopAgents();
        world.stores = List.of(heir);

        StoreSet left = heir.alone(settings());
        Map<CatalogState, Map<Long, SparseBytes>> after = contents(left, heir.catalog());
        after.putAll(contents(
                left,
                SimulatedStore.catalog(
                        new Inheritance(heir.direct(), retired.direct().id()).storage())));
        before.forEach((state, files) -> files.forEach((ino, bytes) -> {
            SparseBytes kept = after.getOrDefault(state, Map.of()).get(ino);
            world.require(
                    bytes.equals(kept),
                    "without %s, %s has %s for inode %d, and not %s",
                    retired,
                    state,
                    kept,
                    ino,
                    bytes);
        }));
        world.count(Event.STORE_RETIRED);
    }

    private ArchiveSettings settings() throws Exception {
        return life.cluster.call(
                () -> ArchiveSettings.read(life.machines.getFirst().volume()));
    }

    private boolean isRetired() throws Exception {
        return settings().store(retired.direct().id()).state() == KnownStore.State.RETIRED;
    }

    /** Returns the contents that a restore of each state of a catalog would give, by inode number. */
    private Map<CatalogState, Map<Long, SparseBytes>> contents(StoreSet stores, Catalog catalog)
            throws FsException, IOException {
        Map<CatalogState, Map<Long, SparseBytes>> states = new HashMap<>();
        for (CatalogState state : catalog.states()) {
            RestorePlan plan = RestorePlan.ofVolume(stores, catalog, state);
            Map<Long, SparseBytes> files = new HashMap<>();
            for (SeenTree.Inode inode : SeenTree.of(catalog.lookup(state)).paths.values()) {
                SparseBytes bytes = read(plan.file(inode.ino()));
                if (bytes != null) {
                    files.put(inode.ino(), bytes);
                }
            }
            states.put(state, files);
        }
        return states;
    }

    private @Nullable SparseBytes read(ContentsChoice.Choice choice) throws IOException {
        for (ContentsChoice.Copy copy : choice.copies()) {
            for (SimulatedStore store : world.stores) {
                if (store.direct().id() == copy.record().store() && store.read(copy.record()) != null) {
                    return store.read(copy.record());
                }
            }
        }
        return null;
    }
}
