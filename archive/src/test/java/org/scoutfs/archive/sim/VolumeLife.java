package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.Vfs;

/**
 * A volume from its making until it is lost, with its hosts. Methods run on the test's thread unless they say
 * otherwise.
 */
final class VolumeLife implements AutoCloseable {
    /** For all that has to end once faults have. */
    static final long PROGRESS_NANOS = TimeUnit.MINUTES.toNanos(10);

    final Cluster cluster;
    final long fsid;
    final List<Machine> machines = new ArrayList<>();
    final Programs programs;
    final Agents agents;
    final Commands commands;
    final RandomUser user;

    /** Null without tape. */
    final @Nullable TapeOperator operator;

    private final World world;

    VolumeLife(World world, RandomUser user, int hosts) throws Exception {
        this(world, user, hosts, Cluster.DATA_BYTES);
    }

    VolumeLife(World world, RandomUser user, int hosts, long dataBytes) throws Exception {
        this.world = world;
        this.user = user;
        this.fsid = world.random.nextLong();
        this.cluster = Cluster.withFsid(world.random.nextLong(), 1, fsid, dataBytes);
        cluster.simulation.repeatExactly();
        cluster.simulation.advance(world.nanos.getAsLong());
        world.nanos = cluster.simulation.clock()::nanoTime;
        if (world.tape != null) {
            world.tape.clock.follow(cluster.simulation.clock());
        }
        machines.add(new Machine(world, cluster, cluster.member(0)));
        while (machines.size() < hosts) {
            machines.add(new Machine(world, cluster, cluster.client()));
        }
        this.programs = new Programs(world, user, machines);
        this.agents = new Agents(world, machines);
        this.commands = new Commands(world, this);
        this.operator = world.tape == null ? null : new TapeOperator(world, this);
    }

    void mount() throws Exception {
        cluster.mountAll(machines.stream().map(machine -> machine.node).toList());
        user.mountedNanos = world.nanos.getAsLong();
        if (operator != null) {
            operator.start();
        }
    }

    /** Lets time pass until a condition holds, at most so long; whether it holds. */
    boolean advanceUntil(long nanos, BooleanSupplier condition) {
        boolean holds = cluster.simulation.advanceUntil(nanos, () -> world.hasFinding() || condition.getAsBoolean());
        world.throwFinding();
        return holds;
    }

    void advance(long nanos) {
        advanceUntil(nanos, () -> false);
    }

    void await(String what, BooleanSupplier done) {
        if (!advanceUntil(PROGRESS_NANOS, done)) {
            throw new AssertionError("ten minutes without faults are not enough until " + what);
        }
    }

    /** Waits for a command that has to succeed. */
    void await(ProcessLife command) {
        await(command.role + " ends", command::isEnded);
        if (command.failure() != null) {
            throw new AssertionError(
                    command.role + " fails with " + command.failure() + ", after: " + command.said(),
                    command.failure());
        }
    }

    /** Whether the present contents of a file have a record. In the simulation. */
    boolean isArchived(Machine machine, Node file, SimulatedStore store) throws FsException {
        try (VolumeFile open = machine.volume().open(file.ino, Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.of(file.ino, open, store.direct());
            return record != null && record.covers(open.state());
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                throw e;
            }
            return false;
        }
    }

    /** Null if it has none, or is gone. In the simulation. */
    @Nullable
    ArchiveRecord record(Node file, SimulatedStore store) throws FsException {
        try (VolumeFile open = machines.getFirst().volume().open(file.ino, Volume.Access.READ)) {
            return ArchiveRecord.of(file.ino, open, store.direct());
        } catch (FsException e) {
            if (!Volume.isGone(e)) {
                throw e;
            }
            return null;
        }
    }

    /** The time of day moves on, on all hosts and in the stores. Any process that runs has stood still so long. */
    void skipDays(int days) throws IOException {
        for (SimulatedStore store : world.stores) {
            store.list("");
        }
        world.note(days + " days pass");
        world.skippedSeconds += TimeUnit.DAYS.toSeconds(days);
        machines.forEach(machine -> machine.setClock(machine.wrongSeconds));
        processes().forEach(process -> process.clock.skip(TimeUnit.DAYS.toNanos(days)));
    }

    /** Returns the processes that have not ended. */
    List<ProcessLife> processes() {
        return machines.stream()
                .flatMap(machine -> machine.processes.stream())
                .filter(process -> !process.isEnded())
                .toList();
    }

    /** Waits for a command that may fail, while agents run. */
    void finish(ProcessLife command) {
        await(command.role + " ends", () -> {
            agents.startAll(false);
            return command.isEnded();
        });
    }

    /** Ends the faults of stores and drives, and waits for all commands. */
    void settle() throws Exception {
        world.endStoreFaults();
        if (world.tape != null) {
            world.tape.endFaults();
        }
        await("all commands have ended", () -> {
            agents.startAll(false);
            return processes().stream().allMatch(process -> agents.goesOn(process) && Agents.hasBegun(process));
        });
        for (SimulatedStore store : world.stores) {
            new Calm(world, this)
                    .poll(
                            "the volume knows " + store,
                            PROGRESS_NANOS,
                            () -> settings().store(store.direct().id()) != null);
        }
    }

    /**
     * Gives the volume its stores and settings. Seeds whose files keep two copies throughout run with the default of
     * min-copies. The others accept one copy.
     */
    void setUpArchive() throws Exception {
        world.minCopies = world.stores.size() > 1
                        && world.tape == null
                        && Stream.of(Feature.DAMAGE, Feature.LOST_STORE, Feature.RETIRED_STORE, Feature.DIRECTORY)
                                .noneMatch(world::has)
                ? Setting.MIN_COPIES.defaultValue()
                : 1;
        for (SimulatedStore store : world.stores) {
            long id = store.direct().id();
            change(settings -> settings.withKnown(id, store.toString(), world.seconds()));
        }
        change(settings -> settings.with(Setting.MIN_COPIES, world.minCopies));
        setPolicy(agents.policy);
    }

    void setPolicy(ReleasePolicy policy) {
        agents.policy = policy;
        change(TestContexts.policy(policy, agents.settleSeconds));
    }

    /** Changes the settings in the volume, without meeting a fault. */
    void change(ArchiveSettings.Change change) {
        Machine first = machines.getFirst();
        try {
            cluster.run(() -> ArchiveSettings.change(first.volume(), first.node.clock, change));
        } catch (Exception e) {
            throw new IllegalStateException("cannot change the settings", e);
        }
    }

    ArchiveSettings settings() throws Exception {
        return cluster.call(() -> ArchiveSettings.read(machines.getFirst().volume()));
    }

    /** First one machine, right after a write, and a moment later the others and the disks. */
    void losePower() throws Exception {
        BooleanSupplier dead = machines.getFirst().node.dieAfterWrites(1 + world.random.nextInt(60));
        advanceUntil(SECONDS.toNanos(5), dead);
        if (machines.size() > 1) {
            advance(world.random.nextLong(SECONDS.toNanos(3)));
        }
        world.count(Event.POWER_FAILURE);
        cutPower();
        // the check takes as long as the rest of a short seed
        if (world.oneIn(4)) {
            assertThat(cluster.check().problems()).isEmpty();
        }
    }

    private void cutPower() throws Exception {
        world.losses++;
        cluster.losePower();
        if (operator != null) {
            operator.stop();
        }
        programs.stop();
        for (Machine machine : machines) {
            machine.processes.forEach(ProcessLife::kill);
        }
        for (Machine machine : machines) {
            if (machine.node.isMounted()) {
                machine.node.crash();
            }
        }
        BooleanSupplier over = () -> programs.areOver()
                && (operator == null || operator.isOver())
                && machines.stream()
                        .flatMap(machine -> machine.processes.stream())
                        .noneMatch(ProcessLife::hasThreads);
        // else closing the simulation names the threads
        if (cluster.simulation.advanceUntil(PROGRESS_NANOS, over)) {
            machines.forEach(machine -> machine.processes.clear());
        }
    }

    /** A snapshot or a restore has brought earlier ones. */
    void renewRules() throws Exception {
        if (world.has(Feature.WISHES)) {
            cluster.run(() -> world.wishes.setRules(machines.getFirst(), world.wishes.rules()));
        }
    }

    /** Null if it is gone. In the simulation. */
    static @Nullable FileFacts facts(Machine machine, long ino) throws FsException {
        List<FileFacts> found = machine.volume().indexes().facts(List.of(ino), false, VolumeIndexes.Failed.THROW);
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Mounts after {@link #losePower}. */
    void recover(TreeHistory.Span uncertain) throws Exception {
        mount();
        renewRules();
        Vfs vfs = machines.getFirst().node.vfs();
        SeenTree seen = cluster.call(() -> SeenTree.of(vfs));
        Set<Integer> torn = world.history.survived(seen, uncertain);
        Set<Integer> again = new TreeSet<>();
        for (Map.Entry<String, Node> path : world.history.now().paths().entrySet()) {
            Node file = path.getValue();
            if (torn.contains(file.id) && (seen.paths.get(path.getKey()).bytes() == null || differsFromCopy(file))) {
                again.add(file.id);
            }
        }
        cluster.run(() -> {
            user.removeBallast(vfs);
            again.retainAll(world.history.now().nodes.keySet());
            user.writeAgain(vfs, again);
        });
    }

    /** Whether a file has other bytes than were archived at its version. It must not be released then. */
    private boolean differsFromCopy(Node file) throws Exception {
        Machine machine = machines.getFirst();
        for (SimulatedStore store : world.stores) {
            if (cluster.call(() ->
                    isArchived(machine, file, store) && !file.contents.bytes.equals(store.read(record(file, store))))) {
                world.note(file + " differs from its copy");
                // A store that hangs or fails would keep the release from comparing.
                List<Runnable> faults = world.stores.stream()
                        .map(SimulatedStore::setFaultsAside)
                        .toList();
                ProcessLife release = commands.releaseDiffering(file);
                await("release ends", release::isEnded);
                faults.forEach(Runnable::run);
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        try (cluster) {
            cutPower();
            // A thread that hands a lock over sleeps for a millisecond before it sees the end of its mount.
            cluster.simulation.advance(TimeUnit.MILLISECONDS.toNanos(2));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}
