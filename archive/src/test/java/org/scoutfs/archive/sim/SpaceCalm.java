package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.scoutfs.archive.sim.SpaceFiles.MIB;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.sim.SimulatedStore.Fault;
import org.scoutfs.archive.sim.SpaceFiles.File;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.bulk.BulkOrder;

/**
 * The end of a seed with a small data device: writers wait for room, and fail only if none can be made
 * (docs/dev/simulation.md#with-a-full-data-device).
 */
final class SpaceCalm {

    /** Faults that short must not make any program fail. */
    private static final long MAX_FAULT_NANOS = SECONDS.toNanos(10);

    private final World world;
    private final VolumeLife life;
    private final long deviceBytes;
    private final SpaceFiles files;
    private final int highPercent;

    /** The last of several hosts may have no agent. Its programs only write new files. */
    private final List<Machine> withAgents;

    SpaceCalm(World world, VolumeLife life) {
        world.memoryBytes = 32L << 20;
        this.world = world;
        this.life = life;
        this.deviceBytes = world.dataBytes;
        this.files = new SpaceFiles(world);
        this.highPercent = 60 + world.random.nextInt(36);
        this.withAgents = life.machines.subList(0, Math.max(1, life.machines.size() - (world.oneIn(3) ? 1 : 0)));
    }

    void run() throws Exception {
        startAgents();
        life.advance(SECONDS.toNanos(8));
        pour();
        switch (world.random.nextInt(6)) {
            case 0 -> readThrough();
            case 1 -> requestAll();
            case 2, 3, 4 -> new HopelessWait(world, life, this, files, deviceBytes).run();
            default -> {}
        }
        start(world.any(withAgents), machine -> {
            for (File file = files.take(); file != null; file = files.take()) {
                files.read(machine, file, 0);
            }
        });
        life.await("all files are read", life.programs::areOver);
    }

    /** Starts those that do not run, with the default of {@code --keep}. */
    void startAgents() {
        life.change(TestContexts.policy(new ReleasePolicy(-1, highPercent, -1, 0, true), 10));
        for (Machine machine : withAgents) {
            if (life.agents.on(machine) == null) {
                life.agents.start(
                        machine.process(ProcessLife.Role.AGENT),
                        new AgentOptions("/volume", false, false, false, 32, 64, 5000, 250, 60_000, true));
            }
        }
    }

    @FunctionalInterface
    interface Program {
        void run(Machine machine) throws Exception;
    }

    /** Any failure of the program is a finding. */
    void start(Machine machine, Program program) {
        life.programs.start(machine, "program", () -> program.run(machine));
    }

    /** Some programs write three times the device, and read and change their files, while faults come and go. */
    private void pour() throws Exception {
        int writers = 1 + world.random.nextInt(3);
        for (int i = 0; i < writers; i++) {
            start(world.any(life.machines), machine -> work(machine, 3 * deviceBytes / writers));
        }
        for (int faults = 0; faults < 2; faults++) {
            life.advanceUntil(world.random.nextLong(SECONDS.toNanos(8)), life.programs::areOver);
            if (!life.programs.areOver()) {
                fail();
                life.advanceUntil(SECONDS.toNanos(30), life.programs::areOver);
            }
        }
        life.await("all programs have ended", life.programs::areOver);
        for (Machine machine : life.machines) {
            if (machine.node.get().counters().get("space_wait").get() > 0) {
                world.count(withAgents.contains(machine) ? Event.WRITER_WAITED : Event.WRITER_WITHOUT_AGENT_WAITED);
            }
        }
    }

    private void work(Machine machine, long bytes) throws Exception {
        for (long left = bytes; left > 0; ) {
            File old = withAgents.contains(machine) && world.oneIn(4) ? files.take() : null;
            if (old == null) {
                File file = files.create(machine);
                long room = world.random.nextLong(deviceBytes / 7);
                files.grow(machine, file, 1 + world.random.nextInt(world.oneIn(20) ? 2 * MIB : 20_000), room);
                files.put(file);
                left -= room;
            } else if (world.oneIn(5)) {
                files.remove(machine, old);
            } else {
                change(machine, old);
                files.put(old);
            }
            machine.node.clock.sleep(MILLISECONDS.toNanos(world.random.nextInt(world.oneIn(10) ? 2000 : 50)));
        }
    }

    private void change(Machine machine, File file) throws Exception {
        if (world.oneIn(2)) {
            files.read(machine, file, 0);
            return;
        }
        if (VolumeLife.facts(machine, file.ino).stat().offlineBlocks() > 0) {
            world.count(Event.APPEND_RECALLED);
        }
        files.grow(machine, file, 1 + world.random.nextInt(20_000), 0);
    }

    /** Kills an agent or breaks a store for some seconds. */
    private void fail() throws Exception {
        if (world.has(Feature.KILLS) && world.oneIn(2)) {
            ProcessLife agent = life.agents.on(world.any(withAgents));
            agent.killAfter(world.random.nextInt(100));
            life.advanceUntil(SECONDS.toNanos(2), agent::isEnded);
            agent.kill();
            life.advance(world.random.nextLong(MAX_FAULT_NANOS));
            startAgents();
        } else if (world.has(Feature.STORE_FAULTS)) {
            SimulatedStore store = world.any(world.stores);
            store.fault = world.any(List.of(Fault.HUNG, Fault.DOWN, Fault.FULL, Fault.FLAKY));
            world.note(store + " is " + store.fault);
            life.advance(world.random.nextLong(MAX_FAULT_NANOS));
            store.fault = Fault.NONE;
        }
    }

    /** Two programs read files that are larger than the free space, and neither has the other's data staged twice. */
    private void readThrough() throws Exception {
        Machine first = life.machines.getFirst();
        long size = 28L * MIB;
        List<File> large = new ArrayList<>();
        start(first, machine -> {
            for (int i = 0; i < 2; i++) {
                large.add(files.create(machine));
                files.grow(machine, large.getLast(), size, 0);
            }
            File ballast = files.create(machine);
            world.wishes.pin(machine, ballast.ino, 100_000);
            files.grow(machine, ballast, 1, deviceBytes - (life.machines.size() * 16L + 6) * MIB);
        });
        life.await("the ballast has its room", life.programs::areOver);
        long before = staged();
        for (File file : large) {
            long pauseNanos = MILLISECONDS.toNanos(world.random.nextInt(world.oneIn(2) ? 500 : 5));
            start(world.any(withAgents), machine -> files.read(machine, file, pauseNanos));
        }
        life.await("the large files are read", life.programs::areOver);
        world.require(
                staged() - before <= 2 * size + size / 2,
                "%d bytes were staged for two readers of %d",
                staged() - before,
                size);
        world.count(Event.READ_THROUGH);
    }

    private long staged() {
        return withAgents.stream()
                .mapToLong(machine -> life.agents.on(machine).log.get(AgentCount.BYTES_STAGED))
                .sum();
    }

    /** A request for more than the device holds stops at the high watermark, and a reader still gets its file. */
    private void requestAll() throws Exception {
        Machine first = life.machines.getFirst();
        start(first, machine -> {
            File ballast = files.create(machine);
            for (int i = 0; i < 8; i++) {
                File file = files.create(machine);
                files.grow(machine, file, 2L * MIB, 0);
                files.put(file);
            }
            world.wishes.pin(machine, ballast.ino, 100_000);
            files.grow(
                    machine,
                    ballast,
                    1,
                    Math.min(
                            deviceBytes * highPercent / 100 - 4 * MIB, deviceBytes - life.machines.size() * 16L * MIB));
        });
        life.await("the ballast has its room", life.programs::areOver);
        life.cluster.run(() -> world.wishes.askForAll(first, BulkOrder.REQUEST_RELEASE));
        life.advance(SECONDS.toNanos(40));
        int before = life.cluster.call(() -> first.volume().space().usedPercent());
        life.cluster.run(() -> world.wishes.askForAll(first, BulkOrder.REQUEST_STAGE));
        life.advance(SECONDS.toNanos(20));
        int used = life.cluster.call(() -> first.volume().space().usedPercent());
        // Two files may begin at the same time.
        world.require(
                used > before && used <= highPercent + 400 * MIB / deviceBytes + 1,
                "requests fill the device from %d to %d %%",
                before,
                used);
        world.count(Event.REQUESTS_STOPPED);
    }
}
