package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.scoutfs.archive.sim.SpaceFiles.MIB;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.sim.SimulatedStore.Fault;
import org.scoutfs.archive.sim.SpaceFiles.File;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.vfs.Vfs;

/**
 * A program writes while no room can be made. It has to get ENOSPC after the stated time, its mount has to say why, and
 * writing has to work again when the cause is gone.
 */
final class HopelessWait {
    private static final long WAIT_NANOS = SECONDS.toNanos(Setting.SPACE_WAIT.defaultValue());

    /** The agent may release its last files first, and a store that hangs counts as down only after a while. */
    private static final long MAX_WAIT_NANOS = WAIT_NANOS + SECONDS.toNanos(45);

    private final World world;
    private final VolumeLife life;
    private final SpaceCalm simulation;
    private final SpaceFiles files;
    private final long deviceBytes;
    private final Machine machine;
    private final List<File> written = new ArrayList<>();
    private @Nullable Thread writer;
    private @Nullable Errno failure;
    private long lastNanos;

    /** A call that has waited in vain may still get the last blocks of the volume. The next one then fails at once. */
    private long longestNanos;

    HopelessWait(World world, VolumeLife life, SpaceCalm simulation, SpaceFiles files, long deviceBytes) {
        this.world = world;
        this.life = life;
        this.simulation = simulation;
        this.files = files;
        this.deviceBytes = deviceBytes;
        this.machine = world.any(life.machines);
    }

    void run() throws Exception {
        Event cause = world.any(List.of(
                Event.NO_ROOM_WITHOUT_AGENT,
                Event.NO_ROOM_WITHOUT_STORE,
                Event.NO_ROOM_BESIDE_PINS,
                Event.NO_ROOM_FOR_HUGE_FILE));
        SimulatedStore store = world.any(world.stores);
        if (cause == Event.NO_ROOM_WITHOUT_AGENT) {
            life.machines.forEach(each -> each.processes.forEach(ProcessLife::kill));
        } else if (cause == Event.NO_ROOM_WITHOUT_STORE) {
            store.fault = world.any(List.of(Fault.DOWN, Fault.FULL, Fault.HUNG));
        }
        world.note("a program will find " + cause + "; " + store + " is " + store.fault);
        simulation.start(machine, _ -> fill(cause));
        if (world.oneIn(4)) {
            interrupt();
        } else {
            awaitFailure(cause);
        }
        store.fault = Fault.NONE;
        simulation.startAgents();
        simulation.start(machine, _ -> recover(cause));
        life.await("a program writes again", life.programs::areOver);
        world.require(trouble() == null, "the mount still says: %s", trouble());
    }

    private void fill(Event cause) throws InterruptedException {
        writer = Thread.currentThread();
        try {
            while (true) {
                File file = files.create(machine);
                written.add(file);
                if (cause == Event.NO_ROOM_BESIDE_PINS) {
                    world.wishes.pin(machine, file.ino, 100_000);
                }
                lastNanos = world.nanos.getAsLong();
                files.grow(machine, file, 1000, 0);
                longestNanos = Math.max(longestNanos, world.nanos.getAsLong() - lastNanos);
                long end = cause == Event.NO_ROOM_FOR_HUGE_FILE ? 2 * deviceBytes : 8 * MIB;
                SpaceFiles.open(machine, file, Modes.O_WRONLY, open -> {
                    for (long at = 0; at < end; at += MIB) {
                        lastNanos = world.nanos.getAsLong();
                        machine.node.vfs().fallocate(open, Vfs.FALLOC_KEEP_SIZE, at, MIB);
                        longestNanos = Math.max(longestNanos, world.nanos.getAsLong() - lastNanos);
                    }
                });
            }
        } catch (FsException e) {
            failure = e.errno();
        }
    }

    private void interrupt() {
        life.await(
                "the program waits",
                () -> writer != null && world.nanos.getAsLong() - lastNanos > WAIT_NANOS / 4 && lastNanos > 0);
        machine.node.host.threads().virtual("signal", writer::interrupt);
        world.require(
                life.advanceUntil(SECONDS.toNanos(1), life.programs::areOver) && failure == Errno.EINTR,
                "a signal ends the wait with %s",
                failure);
        world.count(Event.WAIT_INTERRUPTED);
    }

    private void awaitFailure(Event cause) {
        life.await("the program fails", life.programs::areOver);
        long waited = Math.max(longestNanos, world.nanos.getAsLong() - lastNanos);
        world.require(
                failure == Errno.ENOSPC && waited >= WAIT_NANOS && waited <= MAX_WAIT_NANOS,
                "%s comes after %d s",
                failure,
                waited / SECONDS.toNanos(1));
        String expected = switch (cause) {
            case NO_ROOM_WITHOUT_AGENT -> "no archive agent";
            case NO_ROOM_WITHOUT_STORE -> "cannot be used";
            case NO_ROOM_BESIDE_PINS -> "pinned";
            default -> "do not fit";
        };
        world.require(String.valueOf(trouble()).contains(expected), "%s is reported as: %s", cause, trouble());
        world.count(cause);
    }

    private @Nullable String trouble() {
        return machine.node.get().counters().troubles().now().get(Trouble.NO_SPACE);
    }

    /** The agents get time to notice that the cause is gone. */
    private void recover(Event cause) throws Exception {
        if (cause == Event.NO_ROOM_BESIDE_PINS) {
            world.wishes.unpinAll(machine);
        }
        machine.node.clock.sleep(SECONDS.toNanos(30));
        for (int i = 0; i < 10; i++) {
            File file = files.create(machine);
            files.grow(machine, file, 1000, deviceBytes / 8);
            files.put(file);
        }
        for (File file : written) {
            files.remove(machine, file);
        }
        machine.node.clock.sleep(SECONDS.toNanos(12));
    }
}
