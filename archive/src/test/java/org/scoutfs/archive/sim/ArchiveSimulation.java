package org.scoutfs.archive.sim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.scoutfs.archive.TestKeys;
import org.scoutfs.archive.store.KnownStore;

/** Runs one seed. */
final class ArchiveSimulation {
    private ArchiveSimulation() {}

    /**
     * What a seed has done.
     *
     * @param trace a hash of all events and requests, with their times
     */
    record Result(Map<Event, Integer> events, long trace, long virtualSeconds) {}

    /**
     * @param folder for stores in directories
     * @throws AssertionError with a finding
     */
    static Result run(long seed, Path folder, Consumer<String> log) {
        World world = new World(seed, log);
        try {
            live(world, folder);
            world.throwFinding();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed " + world.seed + ": " + e.getMessage(), e);
        }
        return new Result(world.events, world.trace(), TimeUnit.NANOSECONDS.toSeconds(world.nanos.getAsLong()));
    }

    private static void live(World world, Path folder) throws Exception {
        RandomUser user = new RandomUser(world);
        int losses = world.has(Feature.RESTORES) ? world.random.nextInt(3) : 0;
        Restore restore = null;
        for (int lost = 0; lost <= losses; lost++) {
            try (VolumeLife life = new VolumeLife(world, user, world.hosts, world.dataBytes)) {
                if (restore == null) {
                    world.stores = world.tape == null ? stores(world, life.fsid, folder) : world.tape.stores(life.fsid);
                    life.mount();
                    life.setUpArchive();
                    confirmKeys(world, life);
                } else {
                    restore.into(life);
                    life.setUpArchive();
                    confirmKeys(world, life);
                }
                // a restored volume may be lost before its agent has done anything
                if (restore == null || lost == losses || !world.oneIn(4)) {
                    new Turmoil(world, life).run();
                }
                if (lost == losses) {
                    if (world.tape == null) {
                        new Calm(world, life).run();
                    } else {
                        new TapeCalm(world, life).run();
                    }
                    break;
                }
                life.losePower();
            }
            for (SimulatedStore store : world.stores) {
                StoredTree.checkAll(world, store);
            }
            world.throwFinding();
            if (world.oneIn(3)) {
                // the other one is lost, too
                world.hasGoneStores = true;
                world.stores =
                        List.of(world.tape == null ? world.any(world.stores) : world.any(world.tape.tapeStores()));
            }
            boolean rebuilds = world.tape != null && world.tape.losesWarmPlaces();
            restore = rebuilds && !TapeRebuild.run(world) ? null : Restore.choose(world);
            if (restore == null) {
                return;
            }
        }
        if (world.tape != null && world.tape.losesWarmPlaces()) {
            restoreFromTape(world, user);
        }
    }

    /** All but the cartridges is lost. */
    private static void restoreFromTape(World world, RandomUser user) throws Exception {
        world.hasGoneStores |= !world.objectStores().isEmpty();
        world.stores = List.copyOf(world.tape.tapeStores());
        Restore restore = TapeRebuild.run(world) ? Restore.choose(world) : null;
        if (restore != null) {
            try (VolumeLife life = new VolumeLife(world, user, 1)) {
                restore.intoAndRead(life);
                world.count(Event.RESTORE_FROM_TAPE_ALONE);
            }
        }
    }

    private static void confirmKeys(World world, VolumeLife life) throws Exception {
        for (SimulatedStore store : world.stores) {
            if (!store.direct().publicKey().isEmpty()) {
                KnownStore known = TestKeys.confirmed(store.direct(), store.toString(), store.toString());
                life.await(life.commands.changeSettings(now -> now.with(
                        Objects.requireNonNullElse(now.store(known.id()), known).withKey(known.key()))));
            }
        }
    }

    static List<SimulatedStore> stores(World world, long fsid, Path folder) throws IOException {
        List<SimulatedStore> stores = new ArrayList<>();
        Path directory = world.has(Feature.DIRECTORY)
                ? Files.createTempDirectory(folder, "seed").resolve("store")
                : null;
        stores.add(new SimulatedStore(world, 1, fsid, directory));
        if (world.has(Feature.TWO_STORES)) {
            stores.add(new SimulatedStore(world, 2, fsid, (Path) null));
        }
        return stores;
    }
}
