package org.scoutfs.archive.sim;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.Stamp;
import org.scoutfs.archive.hosts.StoreView;
import org.scoutfs.archive.store.StoreStamps;
import org.scoutfs.host.Simulation;

/**
 * Hosts have their own views of the stores, while one host sees them all. Afterwards the administrator puts the right
 * store back, throws any copy away, and accepts the store if the volume asks for that.
 */
final class HostViews {
    /** An agent notices a change of its view within this time. It may first have to fail with a write. */
    static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(25);

    /** A role passes to a better agent ten seconds after both know their views. */
    private static final long PROGRESS_NANOS = NOTICE_NANOS + TimeUnit.SECONDS.toNanos(60);

    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(4);

    private final World world;
    private final VolumeLife life;

    HostViews(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
    }

    private List<SimulatedStore> stores() {
        return world.objectStores().stream()
                .filter(store -> store.objects.isRemote())
                .toList();
    }

    /** @param step lets a program or a command do something */
    void amidWork(Simulation.Body step) throws Exception {
        if (life.machines.size() < 2 || stores().isEmpty()) {
            return;
        }
        life.settle();
        Machine witness = begin(List.of(StoreSight.Kind.values()));
        for (long end = world.nanos.getAsLong() + NOTICE_NANOS + 2 * STEP_NANOS; world.nanos.getAsLong() < end; ) {
            life.programs.changesLeft = Turmoil.BURST_FILES;
            life.advance(world.random.nextLong(STEP_NANOS));
            step.run();
            // Nothing can tell a fresh clone from the store unless an agent runs that sees the store.
            Machine machine = world.any(life.machines);
            ProcessLife agent = life.agents.on(machine);
            if (agent != null
                    && world.has(Feature.KILLS)
                    && world.oneIn(4)
                    && (machine != witness || !hasFreshClone())) {
                agent.kill();
            } else if (agent == null) {
                life.agents.start(machine, false);
            }
        }
        life.finish(life.commands.status(world.any(stores()), _ -> {}));
        end(witness);
    }

    /** While no host sees a clone, a new file gets into all stores, and is released on request. */
    void requireProgress(Calm calm) throws Exception {
        if (life.machines.size() < 2 || stores().isEmpty()) {
            return;
        }
        life.settle();
        Machine witness = begin(List.of(StoreSight.Kind.MISSING, StoreSight.Kind.READ_ONLY, StoreSight.Kind.STALE));
        KnownTree.Node file = calm.addFile();
        calm.poll(
                "a new file is archived while only " + witness + " sees all stores",
                PROGRESS_NANOS,
                () -> life.cluster.call(() -> {
                    for (SimulatedStore store : world.stores) {
                        if (!life.isArchived(witness, file, store)) {
                            return false;
                        }
                    }
                    return true;
                }));
        life.cluster.run(() -> world.wishes.askForRelease(witness, file));
        calm.poll(
                "that file is released",
                PROGRESS_NANOS,
                () -> life.cluster.call(() -> RandomUser.isOffline(witness.node.vfs(), file)));
        world.count(Event.PROGRESS_WITH_OWN_VIEWS);
        end(witness);
    }

    private boolean hasFreshClone() {
        return life.machines.stream()
                .flatMap(machine -> machine.sights.values().stream())
                .anyMatch(sight -> sight.kind() == StoreSight.Kind.FRESH_CLONE);
    }

    /** Gives the other hosts wrong views, and returns the one that sees all stores. */
    private Machine begin(List<StoreSight.Kind> kinds) throws Exception {
        // Only the first machine has drives.
        Machine witness = world.tape == null ? world.any(life.machines) : life.machines.getFirst();
        Map<SimulatedStore, SimulatedStore> earlier = new LinkedHashMap<>();
        for (SimulatedStore store : stores()) {
            if (store.wrong.wasWrong(StoreStamps.FOLDER)) {
                // The agents dispute the store until they have looked at it again.
                awaitNoProblem(witness, store);
            }
            earlier.put(store, store.copy());
            life.await(life.commands.prove(store));
            new Calm(world, life)
                    .poll(
                            witness + " has checked " + store,
                            NOTICE_NANOS,
                            () -> roster(witness).agents().stream()
                                    .anyMatch(agent -> agent.host().equals(witness.toString())
                                            && agent.has(store.direct().id(), StoreView.Access.WRITES)));
        }
        world.hasOtherCopy = true;
        for (Machine machine :
                life.machines.stream().filter(other -> other != witness).toList()) {
            boolean mounted = !world.oneIn(3);
            if (!mounted) {
                endProcesses(machine);
            }
            SimulatedStore chosen = world.any(stores());
            for (SimulatedStore store : stores()) {
                if (store == chosen || world.oneIn(2)) {
                    StoreSight.Kind kind = world.any(kinds);
                    SimulatedStore shown = switch (kind) {
                        case MISSING -> store.emptyCopy();
                        case READ_ONLY -> store;
                        case STALE, OLD_CLONE -> earlier.get(store);
                        case FRESH_CLONE -> store.copy();
                    };
                    machine.sights.put(store, new StoreSight(kind, shown, mounted, world.nanos.getAsLong()));
                    store.hasFreshClones |= kind == StoreSight.Kind.FRESH_CLONE;
                    world.count(kind.event);
                    world.note(machine + " sees " + store + " as " + kind + (mounted ? ", mounted over it" : ""));
                }
            }
        }
        life.agents.startAll(false);
        return witness;
    }

    private void endProcesses(Machine machine) {
        if (world.oneIn(2)) {
            life.agents.stop(machine);
            life.advance(STEP_NANOS / 2);
        }
        machine.processes.forEach(ProcessLife::kill);
    }

    private void end(Machine witness) throws Exception {
        for (Machine machine : life.machines) {
            if (machine.sights.values().stream().anyMatch(sight -> !sight.mounted())) {
                endProcesses(machine);
            }
            machine.sights.clear();
        }
        world.note("all hosts see the stores");
        for (SimulatedStore store : stores()) {
            long id = store.direct().id();
            Stamp stamp = roster(witness).stamp(id);
            if (!store.direct().stamps().hasAtLeast(stamp.name())) {
                // An agent has taken over on a fresh clone, and written its first stamp there.
                world.require(store.hasFreshClones, "%s lacks the stamp that %s has written", store, stamp.host());
                life.await(life.commands.accept(store));
                world.count(Event.STORE_ACCEPTED);
            }
        }
        for (SimulatedStore store : stores()) {
            awaitNoProblem(witness, store);
        }
    }

    private void awaitNoProblem(Machine witness, SimulatedStore store) throws Exception {
        new Calm(world, life).poll("the roster has no problem with " + store, VolumeLife.PROGRESS_NANOS, () -> {
            life.agents.startAll(false);
            return roster(witness)
                    .problems(store.direct().id(), store.toString())
                    .isEmpty();
        });
    }

    private Roster roster(Machine machine) throws Exception {
        return life.cluster.call(() -> Roster.read(machine.volume()));
    }
}
