package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.StoreStamps;
import org.scoutfs.archive.store.Traffic;
import org.scoutfs.archive.tape.Repack;
import org.scoutfs.host.Simulation;

/** The part of a volume's life in which programs, commands and faults come at random. */
final class Turmoil {
    static final int BURST_FILES = 8;

    private static final int MAX_CHANGES = 40;
    private static final long MAX_PAUSE_NANOS = SECONDS.toNanos(3);
    private static final long DAY_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private static final List<SimulatedStore.Fault> FAULTS = List.of(
            SimulatedStore.Fault.HUNG,
            SimulatedStore.Fault.DOWN,
            SimulatedStore.Fault.FULL,
            SimulatedStore.Fault.FLAKY);

    private final World world;
    private final VolumeLife life;
    private final List<Simulation.Body> steps = new ArrayList<>();
    /** The long steps, each of which runs at most once. */
    private final List<Simulation.Body> episodes = new ArrayList<>();

    private @Nullable Snapshot snapshot;
    private @Nullable ProcessLife prune;

    /** @param uncertain the moments that it can have */
    private record Snapshot(Runnable goBack, TreeHistory.Span uncertain, long seconds) {}

    Turmoil(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
        add(4, this::read);
        add(2, () -> life.commands.status(world.any(world.stores), _ -> {}));
        add(2, () -> maybeKill(life.commands.release(false)));
        add(2, this::runCommand);
        add(1, this::stopAgent);
        add(Feature.KILLS, 3, this::killAgent);
        add(Feature.STORE_FAULTS, 4, this::changeStoreFault);
        add(Feature.DAMAGE, 4, this::damage);
        add(Feature.POWER_FAILURES, 1, this::losePower);
        add(Feature.SNAPSHOTS, 3, this::useSnapshot);
        add(Feature.CLOCK_JUMPS, 2, this::setClock);
        add(Feature.PRUNE, 3, this::prune);
        // two clusters cannot share the drives
        add(Feature.RESTORES, world.tape == null ? 1 : 0, this::drill);
        add(Feature.WISHES, 3, this::setRules);
        add(Feature.WISHES, 8, this::ask);
        add(Feature.CHECKSUMS, 3, this::acceptChecksums);
        StoreChanges stores = new StoreChanges(world, life, this::disturb);
        addOnce(Feature.MOVERS, () -> life.programs.burst = BURST_FILES);
        addOnce(Feature.FULL_DISK, () -> life.programs.floods = true);
        addOnce(Feature.ADDED_STORE, stores::add);
        addOnce(Feature.RETIRED_STORE, () -> {
            stores.retire();
            addOnce(Feature.WRONG_CONTROL, this::spoilControl);
        });
        addOnce(Feature.LOST_STORE, stores::lose);
        addOnce(Feature.VIEWS, () -> new HostViews(world, life).amidWork(this::work));
        addOnce(Feature.FREEZES, new Freeze(world, life)::run);
        addOnce(Feature.WRONG_CONTROL, this::spoilControl);
        addOnce(Feature.WRONG_CONTROL, this::spoilControl);
        if (world.tape != null) {
            new TapeFaults(world, life).addTo(this::add);
            if (world.tape.has(TapeFeature.JOBS)) {
                addOnce(Feature.PRUNE, this::reclaimTape);
            }
        }
    }

    private void add(int weight, Simulation.Body step) {
        steps.addAll(Collections.nCopies(weight, step));
    }

    private void add(Feature feature, int weight, Simulation.Body step) {
        add(world.has(feature) ? weight : 0, step);
    }

    private void addOnce(Feature feature, Simulation.Body episode) {
        if (world.has(feature) && (!world.restored || world.oneIn(3))) {
            episodes.add(episode);
        }
    }

    void run() throws Exception {
        if (world.has(Feature.WISHES)) {
            setRules();
        }
        life.programs.change();
        for (int left = (world.tape == null ? 6 : 15) + world.random.nextInt(20); left > 0; left--) {
            for (Machine machine : life.machines) {
                if (life.agents.on(machine) == null && !world.oneIn(3)) {
                    life.agents.start(machine, false);
                }
            }
            life.programs.changesLeft = MAX_CHANGES;
            life.advance(world.random.nextLong(MAX_PAUSE_NANOS));
            world.any(steps).run();
            while (world.random.nextInt(left) < episodes.size()) {
                // No snapshot outlasts a prune or a change of the stores.
                snapshot = null;
                episodes.remove(world.random.nextInt(episodes.size())).run();
            }
        }
    }

    /** Lets some time pass during an episode, with the seed's faults of stores and agents. */
    private void disturb() {
        for (int i = 0; i < 3; i++) {
            life.advance(world.random.nextLong(MAX_PAUSE_NANOS));
            read();
            if (world.has(Feature.STORE_FAULTS) && world.oneIn(2)) {
                changeStoreFault();
            }
            if (world.has(Feature.KILLS) && world.oneIn(3)) {
                killAgent();
            }
        }
    }

    /** Starts a reader or a command on any host. */
    private void work() throws Exception {
        switch (world.random.nextInt(6)) {
            case 0 -> read();
            case 1 -> life.commands.status(world.any(world.stores), _ -> {});
            case 2 -> life.commands.verify(world.any(world.stores), true, _ -> {});
            case 3 -> prune();
            default -> life.commands.release(false);
        }
    }

    private void reclaimTape() throws Exception {
        life.settle();
        TapeStore store = world.any(world.tape.tapeStores());
        life.advanceUntil(10 * MAX_PAUSE_NANOS, () -> !store.pieces.isEmpty());
        life.finish(life.commands.prune(List.of(store), Pruning.atOnce(0, 0), _ -> {}));
        repack(store);
    }

    /** Repacks a cartridge that has copies. That may fail for many reasons, and must lose nothing. */
    private void repack(TapeStore store) {
        if (!store.pieces.isEmpty() && world.tape.hasRobot()) {
            String barcode = world.any(List.copyOf(store.pieces.keySet())).barcode();
            life.finish(TapeCommands.start(world, life, store, Repack.KIND, List.of(barcode)));
        }
    }

    private void acceptChecksums() {
        long id = world.any(world.stores).direct().id();
        life.commands.changeSettings(
                now -> now.store(id) == null ? now : now.with(now.store(id).withTraffic(new Traffic(0, 0, true))));
    }

    /**
     * Agents and upkeep run while a control object is wrong. It returns, and the administrator has the store repaired.
     */
    private void spoilControl() throws Exception {
        life.settle();
        // An heir has the most kinds of control objects.
        SimulatedStore heir = world.retired.isEmpty() ? null : world.retired.getLast().heir;
        SimulatedStore store = heir != null && world.stores.contains(heir) ? heir : world.any(world.stores);
        store.wrong.begin(world, store);
        if (world.oneIn(2)) {
            life.machines.forEach(life.agents::stop);
        }
        read();
        life.advance(world.random.nextLong(3 * MAX_PAUSE_NANOS));
        for (int i = 0; i < 3; i++) {
            ProcessLife command = i == 1
                    ? life.commands.verify(store, world.oneIn(2), _ -> {})
                    : life.commands.prune(
                            world.stores,
                            Pruning.atOnce(0, world.oneIn(3) && !store.wrong.isState() ? 0 : Pruning.LONG_SECONDS),
                            _ -> {});
            life.finish(command);
        }
        if (store instanceof TapeStore tape) {
            repack(tape);
        }
        store.wrong.end();
        life.finish(life.commands.verify(store, true, _ -> {}));
        world.hasWrongControl = false;
    }

    private void read() {
        List<Node> files = world.history.at(world.history.done()).files();
        if (!files.isEmpty()) {
            life.programs.read(world.any(files));
        }
    }

    private void setRules() throws Exception {
        life.cluster.run(() -> world.wishes.setRules(world.any(life.machines), KnownRules.draw(world)));
    }

    private void ask() throws Exception {
        List<Node> files = world.history.at(world.history.done()).files();
        if (!files.isEmpty()) {
            life.cluster.run(() -> world.wishes.ask(world.any(life.machines), world.any(files)));
        }
    }

    private void runCommand() {
        maybeKill(
                switch (world.random.nextInt(6)) {
                    case 0 -> life.commands.stage();
                    case 1 -> life.commands.release(true);
                    case 2 -> life.commands.runOnce(true);
                    case 3 -> runOnce();
                    default -> life.commands.verify(world.any(world.stores), world.oneIn(2), _ -> {});
                });
    }

    private ProcessLife runOnce() {
        life.machines.forEach(life.agents::stop);
        life.advanceUntil(MAX_PAUSE_NANOS, life.agents::areOver);
        return life.commands.runOnce(false);
    }

    private void maybeKill(ProcessLife command) {
        if (world.has(Feature.KILLS) && world.oneIn(3)) {
            command.killAfter(world.random.nextInt(60));
        }
    }

    private void killAgent() {
        ProcessLife agent = life.agents.on(world.any(life.machines));
        if (agent != null) {
            agent.killAfter(world.random.nextInt(100));
            life.advanceUntil(MAX_PAUSE_NANOS, agent::isEnded);
            agent.kill();
        }
    }

    /** An agent that is stopped in order leaves a catalog with all that was durable, or says that it does not. */
    private void stopAgent() throws Exception {
        Machine machine = world.any(life.machines);
        ProcessLife agent = life.agents.on(machine);
        List<SimulatedStore> held = world.stores.stream()
                .filter(store -> agent != null && store.archiver() == agent)
                .toList();
        int durable = world.history.uncertain().first();
        // it may not have begun the store's history yet
        life.advance(SECONDS.toNanos(1));
        life.agents.stop(machine);
        if (held.isEmpty()
                || !life.advanceUntil(SECONDS.toNanos(10), agent::isEnded)
                || agent.hasMetDriveFault
                || agent.hasMetWrongControl
                        && world.stores.stream().anyMatch(store -> store.wrong.wasWrong(StoreStamps.FOLDER))
                || agent.isKilled()) {
            return;
        }
        for (SimulatedStore store : held) {
            StoredTree latest = StoredTree.latest(world, store);
            if (!store.hasDamagedSegment() && !agent.faultyStores.contains(store)) {
                world.require(
                        latest != null && latest.moments.last() >= durable,
                        "after an orderly stop %s lacks change %d: %s",
                        store,
                        durable,
                        agent.said());
                store.promisedMoment = Math.max(store.promisedMoment, durable);
                world.count(Event.LAST_STATE_CHECKED);
            }
        }
    }

    private void changeStoreFault() {
        SimulatedStore store = world.any(world.stores);
        boolean well = store.fault == SimulatedStore.Fault.NONE;
        store.fault = well ? world.any(FAULTS) : SimulatedStore.Fault.NONE;
        world.note(store + " is " + store.fault);
    }

    private void damage() throws Exception {
        List<Node> files = world.history.at(world.history.done()).files();
        SimulatedStore store = world.any(world.stores);
        CatalogState latest = store.catalog().latest();
        if (latest != null && world.oneIn(6)) {
            store.damage(latest);
        } else if (!files.isEmpty()) {
            Node file = world.any(files);
            for (SimulatedStore each : world.oneIn(4) ? world.stores : List.of(store)) {
                ArchiveRecord record = life.cluster.call(() -> life.record(file, each));
                if (record != null && each.read(record) != null) {
                    each.damage(record);
                }
            }
        }
    }

    private void losePower() throws Exception {
        life.losePower();
        if (world.oneIn(3)) {
            life.skipDays(2);
        }
        life.recover(world.history.uncertain());
        life.programs.change();
    }

    private void useSnapshot() throws Exception {
        if (snapshot == null) {
            if (prune == null || prune.isEnded()) {
                world.note("snapshot");
                snapshot = new Snapshot(life.cluster.snapshot(), world.history.uncertain(), world.seconds());
            }
            return;
        }
        life.losePower();
        world.count(Event.SNAPSHOT_ROLLBACK);
        snapshot.goBack.run();
        world.unmarkedStates.addAll(world.prunedStates);
        world.stores.forEach(store -> store.promisedContents.clear());
        world.wishes.forgetPins();
        life.recover(snapshot.uncertain);
        snapshot = null;
        life.programs.change();
        // the seqs may pass those of the store before an agent starts
        life.advance(world.oneIn(2) ? 0 : 3 * MAX_PAUSE_NANOS);
    }

    private void setClock() {
        Machine machine = world.any(life.machines);
        long seconds = world.any(List.of(90L, 7200L, 400 * DAY_SECONDS)) * (world.oneIn(2) ? 1 : -1);
        machine.setClock(machine.wrongSeconds == 0 ? seconds : 0);
        world.count(
                machine.wrongSeconds > 0 || machine.wrongSeconds == 0 && seconds > 0
                        ? Event.CLOCK_AHEAD
                        : Event.CLOCK_BEHIND);
        world.note("the clock of " + machine + " is wrong by " + machine.wrongSeconds);
    }

    private void prune() {
        if (prune != null && !prune.isEnded()) {
            return;
        }
        long minAge = world.any(List.of(0L, 0L, 10L, DAY_SECONDS));
        boolean keeps = world.oneIn(4);
        Pruning options = new Pruning(
                minAge,
                keeps ? Pruning.LONG_SECONDS : minAge,
                world.oneIn(5),
                !world.oneIn(4),
                !keeps && world.oneIn(4));
        // as the manual says: a snapshot that is older than --min-age is of no use
        boolean outlasts = snapshot != null
                && world.seconds() - snapshot.seconds + 3600 < minAge
                && !world.has(Feature.CLOCK_JUMPS);
        snapshot = outlasts || options.dryRun() ? snapshot : null;
        if (!life.agents.areOver()) {
            world.count(Event.PRUNE_BESIDE_AGENT);
        }
        prune = life.commands.prune(world.oneIn(3) ? List.of(world.any(world.stores)) : world.stores, options, _ -> {});
        maybeKill(prune);
    }

    /** The living volume stands still meanwhile, wherever its processes are. */
    private void drill() throws Exception {
        if (!world.events.containsKey(Event.DRILL)) {
            Restore.drill(world);
        }
    }
}
