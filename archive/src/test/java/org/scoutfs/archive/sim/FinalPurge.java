package org.scoutfs.archive.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.upkeep.Purge;
import org.scoutfs.fs.Modes;

/**
 * Purges a path that is gone, beside running agents and through kills. Afterwards no state and no object has the
 * removed files that were there, and each other file has all its versions in the same states.
 */
final class FinalPurge {
    private final World world;
    private final VolumeLife life;

    /** The tree of each sound state before the purge. */
    private final Map<CatalogState, SeenTree> trees = new LinkedHashMap<>();

    private final Map<ArchiveRecord, SimulatedStore> readable = new LinkedHashMap<>();

    /** An inode of one history. */
    private record Identity(HistoryId history, long ino) {}

    FinalPurge(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
    }

    void run() throws Exception {
        life.change(Pruning.keep(Pruning.LONG_SECONDS, world.seconds()));
        for (SimulatedStore store : world.stores) {
            for (CatalogState state : store.catalog().states()) {
                if (!store.wasDamaged(state) && !store.hasGivenUp(state) && !world.prunedStates.contains(state)) {
                    read(store, state);
                }
            }
        }
        SeenTree now = life.cluster.call(
                () -> SeenTree.of(life.machines.getFirst().node.vfs()));
        List<String> gone = trees.values().stream()
                .flatMap(tree -> tree.paths.keySet().stream())
                .filter(path -> !now.paths.containsKey(path))
                .distinct()
                .toList();
        if (gone.isEmpty()) {
            return;
        }
        String path = world.any(gone);
        world.note("purge of " + path);
        life.agents.startAll(false);
        Purge.Receipt[] receipt = {null};
        if (world.has(Feature.KILLS)) {
            ProcessLife killed = life.commands.purge(path, _ -> {});
            killed.killAfter(world.random.nextInt(600));
            life.await("the purge has ended", killed::isEnded);
            if (killed.isKilled()) {
                world.count(Event.PURGE_RESUMED);
            }
        }
        life.await(life.commands.purge(path, done -> receipt[0] = done));
        new Calm(world, life).stopAgents();
        check(path, now, receipt[0]);
    }

    private void read(SimulatedStore store, CatalogState state) throws Exception {
        SeenTree tree = SeenTree.of(store.catalog().lookup(state));
        trees.put(state, tree);
        for (SeenTree.Inode inode : tree.paths.values()) {
            for (ArchiveRecord record : records(inode)) {
                if (record.store() == store.direct().id() && store.read(record) != null) {
                    readable.put(record, store);
                }
            }
        }
    }

    private static Set<ArchiveRecord> records(SeenTree.Inode inode) {
        return ArchiveRecord.valid(inode.ino(), inode.stored()).keySet();
    }

    /** @param receipt null if the purge has refused, or has stopped at damage */
    private void check(String path, SeenTree now, Purge.@Nullable Receipt receipt) throws Exception {
        Set<Long> present = now.paths.values().stream().map(SeenTree.Inode::ino).collect(Collectors.toSet());
        Set<Identity> selected = new HashSet<>();
        trees.forEach((state, tree) -> tree.paths.forEach((name, inode) -> {
            if (name.equals(path) || name.startsWith(path + "/")) {
                selected.add(new Identity(state.history(), inode.ino()));
            }
        }));
        Set<ObjectName> erased = new HashSet<>();
        Set<ObjectName> kept = new HashSet<>();
        for (SimulatedStore store : world.stores) {
            for (CatalogState state : store.catalog().states()) {
                CatalogState former = trees.keySet().stream()
                        .filter(one -> one.equals(state) || state.replaces(one))
                        .findFirst()
                        .orElse(null);
                if (former == null || store.wasDamaged(former) || store.wasDamaged(state)) {
                    continue;
                }
                Map<Long, SeenTree.Inode> after = new HashMap<>();
                SeenTree.of(store.catalog().lookup(state))
                        .paths
                        .values()
                        .forEach(inode -> after.put(inode.ino(), inode));
                for (SeenTree.Inode inode : trees.get(former).paths.values()) {
                    boolean isSelected = selected.contains(new Identity(state.history(), inode.ino()));
                    SeenTree.Inode left = after.get(inode.ino());
                    boolean isToday =
                            state.history().equals(store.catalog().latest().history()) && present.contains(inode.ino());
                    if (left == null) {
                        world.require(
                                isSelected && !isToday || isInUnseenState(state),
                                "the purge has taken inode %d from %s",
                                inode.ino(),
                                state);
                    } else {
                        world.require(
                                records(left).equals(records(inode)), "the purge has changed inode %d", inode.ino());
                        world.require(
                                receipt == null
                                        || !isSelected
                                        || present.contains(inode.ino())
                                        || Modes.isDirectory(inode.mode()),
                                "%s of %s still has inode %d",
                                state,
                                store,
                                inode.ino());
                    }
                    records(inode).forEach(record -> (left == null ? erased : kept).add(record.object()));
                }
            }
            world.require(
                    store.catalog().missing().isEmpty()
                            || world.damaged
                            || !world.statesOfLostPlaces().isEmpty(),
                    "%s misses states",
                    store);
        }
        erased.removeAll(kept);
        for (Map.Entry<ArchiveRecord, SimulatedStore> copy : readable.entrySet()) {
            ArchiveRecord record = copy.getKey();
            boolean isThere = copy.getValue().read(record) != null;
            world.require(isThere || !kept.contains(record.object()), "the purge has taken %s", record.location());
            if (receipt != null
                    && erased.contains(record.object())
                    && !present.contains(record.object().ino())) {
                world.require(
                        !isThere
                                || receipt.left().stream()
                                        .anyMatch(line -> line.matches(".*(may still have|named above).*")),
                        "the purge has left %s, and says %s",
                        record.location(),
                        receipt.left());
                world.count(Event.COPY_PURGED);
            }
        }
    }

    /**
     * Returns whether the history has a state that was not read before the purge, and may have had a file at the path.
     */
    private boolean isInUnseenState(CatalogState state) {
        return world.published.keySet().stream()
                .anyMatch(other -> other.history().equals(state.history())
                        && other.number()
                                < trees.keySet().stream()
                                        .filter(seen -> seen.history().equals(state.history()))
                                        .mapToInt(CatalogState::number)
                                        .max()
                                        .orElse(0)
                        && other.storedSeconds() == 0
                        && !trees.containsKey(other)
                        && !world.prunedStates.contains(other));
    }
}
