package org.scoutfs.archive.sim;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.scoutfs.archive.TestKeys;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.bulk.FileFacts;

/** Adds, retires and gives up stores while programs and agents run. Tape stores stay as they are. */
final class StoreChanges {
    private static final int MAX_CALLS = 300;
    private static final int MAX_STORES = 3;

    private final World world;
    private final VolumeLife life;
    private final Runnable disturb;

    /** @param disturb lets some time pass, with faults */
    StoreChanges(World world, VolumeLife life, Runnable disturb) {
        this.world = world;
        this.life = life;
        this.disturb = disturb;
    }

    void add() throws Exception {
        if (world.stores.size() == MAX_STORES) {
            return;
        }
        life.settle();
        SimulatedStore store = new SimulatedStore(world, ++world.lastStore, life.fsid, (Path) null);
        store.addedNanos = Long.MAX_VALUE;
        world.lostContents.forEach(store::countAsDamaged);
        world.stores = Stream.concat(world.stores.stream(), Stream.of(store)).toList();
        KnownStore known = new KnownStore(
                store.direct().id(), store.toString(), store.toString(), KnownStore.State.ACTIVE, 0, world.seconds());
        life.await(life.commands.changeSettings(now -> now.with(
                known.withKey(TestKeys.confirmed(store.direct(), "", "").key()))));
        store.addedNanos = world.nanos.getAsLong();
        if (world.tape != null) {
            // The agents begin new sessions, which ends a file of several pieces.
            world.tape.interruptions++;
        }
        world.count(Event.STORE_ADDED);
    }

    /** The first attempt meets faults. If the second finds damaged copies, the store is taken back into use. */
    void retire() throws Exception {
        if (world.objectStores().size() < 2) {
            add();
        }
        List<SimulatedStore> stores = new ArrayList<>(world.objectStores());
        SimulatedStore store = stores.remove(world.random.nextInt(stores.size()));
        stores.removeIf(other -> other.maxObjectBytes != Long.MAX_VALUE);
        if (stores.isEmpty()) {
            return;
        }
        life.settle();
        List<CatalogState> states = store.catalog().allStates();
        store.heir = world.any(stores);
        ProcessLife first = life.commands.retire(store, store.heir);
        if (world.has(Feature.KILLS)) {
            first.killAfter(world.random.nextInt(MAX_CALLS));
        }
        disturb.run();
        life.settle();
        if (!isRetired(store)) {
            store.isRetirementRefused = false;
            life.finish(life.commands.retire(store, store.heir));
        }
        if (!isRetired(store)) {
            world.require(store.isRetirementRefused, "%s is not retired", store);
            setState(store, KnownStore.State.ACTIVE);
            store.heir = null;
            store.addedNanos = world.nanos.getAsLong();
            return;
        }
        world.retired.stream().filter(earlier -> earlier.heir == store).forEach(earlier -> earlier.heir = store.heir);
        world.retired.add(store);
        drop(store);
        List<CatalogState> inherited = new ArrayList<>(store.heir.catalog().allStates());
        inherited.addAll(world.prunedStates);
        world.require(inherited.containsAll(states), "the heir has %s of %s", inherited, states);
        StoredTree.checkAll(world, store.heir);
        world.count(Event.STORE_RETIRED);
    }

    /** Only the files whose latest copy is in no other store may be lost with it. */
    void lose() throws Exception {
        if (world.stores.size() < 2 || world.objectStores().isEmpty()) {
            add();
            disturb.run();
        }
        life.settle();
        SimulatedStore store = world.any(world.objectStores());
        store.fault = SimulatedStore.Fault.DOWN;
        life.advance(Wishes.CHECK_NANOS);
        for (KnownTree.Node file : world.history.at(world.history.done()).files()) {
            noteIfOnlyIn(store, file);
        }
        world.lost.add(store);
        setState(store, KnownStore.State.LOST);
        drop(store);
        life.finish(life.commands.settleLoss(store));
        world.count(Event.STORE_LOST);
    }

    private void noteIfOnlyIn(SimulatedStore store, KnownTree.Node file) throws Exception {
        FileFacts facts = life.cluster.call(() -> VolumeLife.facts(life.machines.getFirst(), file.ino));
        ArchiveRecord record = facts == null ? null : ArchiveRecord.of(facts, store.direct());
        if (record != null
                && facts.stat().offlineBlocks() > 0
                && world.stores.stream()
                        .filter(other -> other != store)
                        .map(other -> ArchiveRecord.of(facts, other.direct()))
                        .noneMatch(other -> other != null && other.isTwin(record))) {
            world.lostContents.add(record);
            world.stores.forEach(each -> each.countAsDamaged(record));
        }
    }

    private void setState(SimulatedStore store, KnownStore.State state) {
        life.await(life.commands.changeSettings(now -> now.with(
                now.store(store.direct().id()).withState(state, world.seconds()).withHeir(0))));
    }

    private void drop(SimulatedStore store) throws Exception {
        world.stores = world.stores.stream().filter(other -> other != store).toList();
        life.renewRules();
    }

    private boolean isRetired(SimulatedStore store) throws Exception {
        return life.settings().store(store.direct().id()).state() == KnownStore.State.RETIRED;
    }
}
