package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.restore.Handover;
import org.scoutfs.archive.restore.Outcome;
import org.scoutfs.archive.restore.RestorePlan;
import org.scoutfs.archive.restore.VolumeFromStore;
import org.scoutfs.archive.store.ArchiveStore;

/** Makes a new volume of the stores, as {@code scoutfs archive restore} does, and checks it. */
final class Restore {
    private final World world;
    private final SimulatedStore source;
    private final CatalogState state;

    private Restore(World world, SimulatedStore source, CatalogState state) {
        this.world = world;
        this.source = source;
        this.state = state;
    }

    /** Of the latest state or an earlier one; null if no store has one that is sound. */
    static @Nullable Restore choose(World world) throws IOException {
        for (SimulatedStore store : world.stores) {
            List<CatalogState> states = store.catalog().states();
            if (states.isEmpty()) {
                continue;
            }
            CatalogState state = world.oneIn(2)
                    ? states.getLast()
                    : store.catalog().at(world.any(states).unixSeconds());
            if (!store.wasDamaged(state)) {
                if (!state.equals(states.getLast())) {
                    world.count(Event.RESTORE_AT);
                }
                if (store != world.stores.getFirst()) {
                    world.count(Event.RESTORE_FROM_SECOND_CATALOG);
                }
                return new Restore(world, store, state);
            }
        }
        return null;
    }

    /** Restores from stores that are read-only, and reads all files. Leaves the world as it was. */
    static void drill(World world) throws Exception {
        Restore restore = choose(world);
        if (restore == null) {
            return;
        }
        LongSupplier nanos = world.nanos;
        List<Runnable> undo =
                world.stores.stream().map(SimulatedStore::setFaultsAside).toList();
        try (VolumeLife life = new VolumeLife(world, new RandomUser(world), 1)) {
            restore.readAll(life, restore.fill(life, true), true);
            world.count(Event.DRILL);
        }
        undo.forEach(Runnable::run);
        world.nanos = nanos;
    }

    /** The volume takes the stores over, and lives on. */
    void into(VolumeLife life) throws Exception {
        world.stores.forEach(store -> store.fault = SimulatedStore.Fault.NONE);
        KnownTree tree = fill(life, false);
        world.history.goOn(
                tree,
                life.cluster.call(
                        () -> SeenTree.of(life.machines.getFirst().node.vfs())));
        for (SimulatedStore store : world.stores) {
            store.promisedContents.clear();
            store.promisedMoment = 0;
        }
        world.count(world.restored ? Event.RESTORE_OF_RESTORED_VOLUME : Event.RESTORE);
        world.restored = true;
        world.wishes.forgetPins();
        life.renewRules();
        if (world.oneIn(3)) {
            readAll(life, tree, false);
        }
    }

    /** As {@link #into}, and reads all files. */
    void intoAndRead(VolumeLife life) throws Exception {
        into(life);
        readAll(life, world.history.now(), false);
    }

    private KnownTree fill(VolumeLife life, boolean drill) throws Exception {
        world.note("restore of " + state + " of " + source);
        StoredTree expected = new StoredTree(world, source, state, world.stores);
        Machine machine = life.machines.getFirst();
        life.cluster.run(machine.node::mount);
        ProcessLife process = machine.process(ProcessLife.Role.RESTORE);
        process.readOnly = drill;
        Map<String, Outcome> listed = new TreeMap<>();
        life.await(process.start("restore", () -> {
            List<ArchiveStore> stores = process.open(world.stores);
            ArchiveStore first = stores.get(world.stores.indexOf(source));
            Catalog catalog = new Catalog(
                    first.storage(), process.host().clock(), process.host().random()::nextLong);
            VolumeFromStore.Result result = VolumeFromStore.fill(
                    RestorePlan.ofVolume(stores, catalog, state),
                    machine.node.get().vfs(),
                    process.volume(),
                    (_, _) -> {},
                    file -> listed.put(file.path(), file.outcome()));
            assertThat(result.leftOut()).isZero();
            for (ArchiveStore store : drill ? List.<ArchiveStore>of() : stores) {
                Handover.toRestored(process.host(), store, state, life.fsid);
            }
        }));
        life.cluster.run(machine.node::unmount);
        if (world.oneIn(4)) {
            assertThat(life.cluster.check().problems()).isEmpty();
        }
        life.mount();
        KnownTree tree =
                life.cluster.call(() -> expected.restored(machine.volume(), SeenTree.of(machine.node.vfs()), listed));
        world.throwFinding();
        return tree;
    }

    private void readAll(VolumeLife life, KnownTree tree, boolean readOnly) {
        if (world.tape != null) {
            world.tape.endFaults();
        }
        Machine machine = life.machines.getFirst();
        ProcessLife agent = machine.process(ProcessLife.Role.AGENT);
        agent.readOnly = readOnly;
        life.agents.start(agent, life.agents.options(true, false, false));
        tree.files().forEach(file -> life.programs.readUnchanged(machine, file));
        life.await("all restored files are read", life.programs::areOver);
        life.agents.stop(machine);
        life.await("the agent has stopped", life.agents::areOver);
    }
}
