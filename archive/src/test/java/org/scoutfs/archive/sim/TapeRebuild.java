package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.tape.FromTape;
import org.scoutfs.archive.tape.Rebuild;
import org.scoutfs.archive.tape.Scope;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.sim.SimulatedCartridge;

/**
 * The warm places are lost with the volume, and are made anew from the cartridges, as by {@code scoutfs tape rebuild}.
 */
final class TapeRebuild {
    private static final int MAX_STEPS = 300;

    private final World world;
    private final TapeRoom room;
    private final VolumeLife life;

    private TapeRebuild(World world, VolumeLife life) {
        this.world = world;
        this.room = world.tape;
        this.life = life;
    }

    /** @return false if the cartridges of a store have no catalog yet, or none that can be read */
    static boolean run(World world) throws Exception {
        // only its host is used
        try (VolumeLife life = new VolumeLife(world, new RandomUser(world), 1)) {
            return new TapeRebuild(world, life).run();
        }
    }

    private boolean run() throws Exception {
        Map<TapeStore, List<CatalogState>> before = new HashMap<>();
        for (TapeStore store : room.tapeStores()) {
            before.put(store, store.catalog().states());
            store.loseWarmPlace();
        }
        room.endFaults();
        if (room.unloadable != null) {
            // The rebuild asks for that.
            SimulatedCartridge bad = room.unloadable;
            life.cluster.run(() -> room.library.remove(bad));
            room.cartridges.remove(bad.barcode());
        }
        life.cluster.run(life.operator::fetchAll);
        for (int killed = world.random.nextInt(3); killed > 0; killed--) {
            rebuild(world.random.nextInt(MAX_STEPS));
        }
        ProcessLife command = rebuild(Long.MAX_VALUE);
        if (command.failure() != null) {
            world.require(
                    command.failure().getMessage().contains("no complete catalog")
                            && (world.damaged || room.tapeStores().stream().anyMatch(store -> store.momentOnTape == 0)),
                    "the rebuild fails: %s, after %s",
                    command.failure(),
                    command.said());
            return false;
        }
        for (TapeStore store : room.tapeStores()) {
            new LaterFilesCheck(world, store).run();
        }
        for (TapeStore store : room.tapeStores()) {
            for (CatalogState state : store.catalog().states()) {
                if (!before.get(store).contains(state) && !store.wasDamaged(state)) {
                    excuse(store, state);
                }
            }
            StoredTree.checkAll(world, store);
            if (store.objects.info(NewStore.HEADER) == null) {
                leaveOut(store, command);
            }
            store.momentOnTape = 0;
        }
        world.count(Event.WARM_PLACE_REBUILT);
        return true;
    }

    /** It has got no catalog, though another store has. A restore goes on without a place that is no store. */
    private void leaveOut(TapeStore store, ProcessLife command) {
        world.require(
                command.said().contains(store.data().store() + " that were read have no complete catalog")
                        && (world.damaged || store.momentOnTape == 0),
                "the rebuild leaves out %s: %s",
                store,
                command.said());
        world.stores = world.stores.stream().filter(other -> other != store).toList();
        world.hasGoneStores = true;
    }

    /** A state that prune had removed has come back, and repack may have erased its copies. */
    private static void excuse(TapeStore store, CatalogState state) throws FsException, IOException {
        boolean pruned = store.world.prunedStates.contains(state);
        for (SeenTree.Inode inode :
                SeenTree.of(store.catalog().lookup(state)).paths.values()) {
            for (ArchiveRecord record : Arrays.asList(
                    ArchiveRecord.of(inode.ino(), inode.stored(), store.direct()),
                    ArchiveRecord.interim(inode.ino(), inode.stored(), store.direct()))) {
                if (record != null && store.read(record) == null) {
                    store.world.require(pruned || store.wasDamaged(record), "%s is gone", record);
                    store.countAsDamaged(record);
                }
            }
        }
    }

    private ProcessLife rebuild(long steps) {
        ProcessLife process = life.machines.getFirst().process(ProcessLife.Role.JOB);
        List<ObjectStorage> places = new ArrayList<>();
        List<String> ids = new ArrayList<>();
        for (TapeStore store : room.tapeStores()) {
            places.add(new StoreClient(store, process, StoreClient.Holds.ALL));
            ids.add(store.data().store());
        }
        process.killAfterSteps(steps);
        process.start(
                "rebuild",
                () -> FromTape.rebuild(
                        places, ids, Scope.UNSEEN, null, process.tape(), process.host(), new Terminal(process)));
        // each cartridge takes some minutes
        life.advanceUntil(3 * VolumeLife.PROGRESS_NANOS, () -> !process.hasThreads());
        world.require(process.isEnded(), "the rebuild does not end");
        return process;
    }

    private record Terminal(ProcessLife process) implements Rebuild.Watch {
        @Override
        public void line(String text) {
            process.log.info(text);
        }

        @Override
        public void progress(String text) {}

        @Override
        public boolean isStopped() {
            return process.isKilled();
        }
    }
}
