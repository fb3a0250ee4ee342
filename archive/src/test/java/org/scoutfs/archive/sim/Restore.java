package org.scoutfs.archive.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.past.RestoreStores;
import org.scoutfs.archive.past.VolumeFromStore;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;

/** Makes a new volume of the stores, as {@code scoutfs archive restore} does, and checks it. */
final class Restore {
    private final World world;

    /** The time after {@code --at}; null for the latest state. */
    private final @Nullable Long at;

    /** The state that the command has chosen, and the store that has it. */
    private CatalogState state;

    private SimulatedStore source;

    private Restore(World world, @Nullable Long at) {
        this.world = world;
        this.at = at;
    }

    /** Draws a time for which a store has a sound state. Returns null if it finds none. */
    static @Nullable Restore choose(World world) throws IOException {
        for (SimulatedStore store : world.stores) {
            List<CatalogState> states = store.catalog().states();
            if (!states.isEmpty()) {
                Restore restore = new Restore(
                        world, world.oneIn(2) ? null : world.any(states).unixSeconds());
                if (restore.soundState(store) != null) {
                    return restore;
                }
            }
        }
        return null;
    }

    /** Returns the state that a store has for the time of this restore; null if it has none, or a damaged one. */
    private @Nullable CatalogState soundState(SimulatedStore store) throws IOException {
        CatalogState found =
                at == null ? store.catalog().latest() : store.catalog().at(at);
        return found == null || store.wasDamaged(found) || store.hasGivenUp(found) ? null : found;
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
        world.unmarkedStates.addAll(world.prunedStates);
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

        Machine machine = life.machines.getFirst();
        life.cluster.run(machine.node::mount);
        ProcessLife process = machine.process(ProcessLife.Role.RESTORE);
        process.readOnly = drill;
        Map<String, Outcome> listed = new TreeMap<>();
        StoredTree[] expected = new StoredTree[1];
        life.await(process.start("restore", () -> {
            try (StoreSet stores = open(process)) {
                RestorePlan plan = plan(process, stores, drill);
                expected[0] = new StoredTree(world, source, state, world.stores);
                requireNewest(expected[0]);
                Volume volume = process.volume();
                VolumeFromStore.Result result = VolumeFromStore.fill(
                        plan,
                        machine.node.get().vfs(),
                        volume,
                        (_, _) -> {},
                        file -> listed.put(file.path(), file.outcome()));
                assertThat(result.leftOut()).isZero();
                ArchiveSettings.change(
                        volume, stores.clock(), present -> present.stores().isEmpty() ? stores.settings() : present);
                HistoryId history = HistoryId.after(
                        world.published.keySet().stream()
                                .map(CatalogState::history)
                                .max(Comparator.naturalOrder())
                                .orElseThrow(),
                        process.host());
                List<Catalog> catalogs = stores.all().stream()
                        .map(store -> store.catalog(process.host()))
                        .toList();
                for (ArchiveStore store : drill ? List.<ArchiveStore>of() : stores.all()) {
                    Handover.giveToRestored(process.host(), store, state, history, catalogs, life.fsid);
                }
            }
        }));
        life.cluster.run(machine.node::unmount);
        if (world.oneIn(4)) {
            assertThat(life.cluster.check().problems()).isEmpty();
        }
        life.mount();
        KnownTree tree = life.cluster.call(
                () -> expected[0].restored(machine.volume(), SeenTree.of(machine.node.vfs()), listed));
        world.throwFinding();
        return tree;
    }

    /** One store is enough to name if it knows the others. After the loss of a store, {@code --only} is given. */
    private StoreSet open(ProcessLife process) throws FsException, IOException {
        SimulatedStore one = world.any(world.stores);
        ArchiveSettings known = ArchiveSettings.read(one.direct());
        boolean alone = !world.hasGoneStores
                && world.stores.size() > 1
                && world.stores.stream()
                        .allMatch(store -> known.store(store.direct().id()) != null)
                && world.oneIn(2);
        if (alone) {
            world.count(Event.RESTORE_FINDS_OTHER_STORE);
        }
        StoreOpener named = process.openNamed(alone ? List.of(one) : world.stores, ArchiveSettings.NONE);
        StoreSet stores = RestoreStores.open(
                        named,
                        ArchiveSettings.NONE,
                        world.hasGoneStores || world.stores.size() == 1,
                        process.host().clock().wallTime().seconds(),
                        _ -> {})
                .requireAll();
        assertThat(stores.all()).as("the stores of a restore").hasSameSizeAs(world.stores);
        return stores;
    }

    private RestorePlan plan(ProcessLife process, StoreSet stores, boolean drill) throws FsException, IOException {
        Catalogs catalogs = Catalogs.of(stores, process.log::info);
        if (!drill) {
            catalogs.requireNewest();
        }
        RestorePlan plan = catalogs.use(at, (catalog, tried) -> RestorePlan.ofVolume(stores, catalog, tried));
        state = plan.state();
        for (SimulatedStore store : world.stores.reversed()) {
            source = store.catalog().has(state) && !store.wasDamaged(state) ? store : source;
        }
        world.note("restore of " + state + " of " + source);
        if (!state.equals(source.catalog().latest())) {
            world.count(Event.RESTORE_AT);
        }
        if (source != world.stores.getFirst()) {
            world.count(Event.RESTORE_FROM_SECOND_CATALOG);
        }
        return plan;
    }

    /** No store has a later tree for that time. Only a state that got a wrong time can be taken for older or newer. */
    private void requireNewest(StoredTree chosen) throws FsException, IOException {
        world.require(at == null || state.unixSeconds() <= at, "a restore as of %s takes %s", at, state);
        for (SimulatedStore store : world.stores) {
            CatalogState other = soundState(store);
            // The names of states have nothing else by which they could be ordered.
            boolean ties = other != null && CatalogState.NEWEST_FIRST.compare(state, other) == 0;
            // An earlier restore went back to this state, and so has ended the history of the other one.
            boolean renewed = other != null && state.seq() == 0 && state.unixSeconds() > other.unixSeconds();
            if (other != null
                    && !ties
                    && !renewed
                    && !world.misdated.containsKey(state)
                    && !world.misdated.containsKey(other)) {
                TreeHistory.Span moments = new StoredTree(world, store, other, List.of(store)).moments;
                world.require(
                        chosen.moments.last() >= moments.first(),
                        "a restore takes %s of %s, which is of %s, but %s has the newer %s, of %s",
                        state,
                        source,
                        chosen.moments,
                        store,
                        other,
                        moments);
            }
        }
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
