package org.scoutfs.tape.library;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.scoutfs.host.Host;
import org.scoutfs.host.Simulation;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.sim.SimulatedBus;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/** A simulated library at the times of LTO-9, and the process that uses it. */
final class Site {
    static final BooleanSupplier NEVER = () -> false;

    final Simulation simulation;
    final Host host;
    final SimulatedLibrary devices;
    final List<String> log = new ArrayList<>();
    SimulatedBus bus;
    Library library;

    private final String id;

    /** Without a robot if there are no slots. */
    Site(long seed, int drives, int slots) throws IOException {
        simulation = new Simulation(seed);
        host = simulation.host(1);
        devices = slots == 0
                ? SimulatedLibrary.withoutRobot(host, Timing.LTO9)
                : new SimulatedLibrary(host, Timing.LTO9, drives, slots, 2);
        id = Library.find(devices.bus(), null);
        start();
    }

    void run(Simulation.Body body) throws Exception {
        simulation.call(Duration.ofDays(7).toNanos(), () -> {
            try {
                body.run();
            } finally {
                library.close();
            }
            return null;
        });
        if (!simulation.failures().isEmpty()) {
            throw new AssertionError(simulation.failures().getFirst());
        }
    }

    /** Kills the process, and starts the next. */
    void restart() {
        Library old = library;
        bus.kill();
        start();
        old.close();
    }

    SimulatedCartridge insert(String barcode) {
        SimulatedCartridge cartridge = new SimulatedCartridge(barcode);
        devices.insert(cartridge);
        return cartridge;
    }

    Mount mount(String barcode) throws IOException {
        return library.mount(barcode, NEVER);
    }

    /** Mounts and closes; returns the number of the drive. */
    int use(String barcode) throws IOException {
        try (Mount mount = mount(barcode)) {
            return numberOf(mount);
        }
    }

    /** Also checks that the drive is ready, with that cartridge. */
    int numberOf(Mount mount) throws IOException {
        mount.drive().rewind();
        int number = Integer.parseInt(mount.drive().name().replaceAll("\\D", ""));
        SimulatedDrive drive = devices.drive(number);
        if (!drive.cartridge().barcode().equals(mount.barcode())) {
            throw new AssertionError(drive.name() + " has " + drive.cartridge().barcode() + ", not " + mount.barcode());
        }
        return number;
    }

    void label(Mount mount, String store, String barcode) throws IOException {
        Cartridge.label(mount.drive(), Label.create(host, store, barcode, Label.MIN_BLOCK_BYTES));
    }

    /** Returns when the new thread has had a second. */
    <T> FutureTask<T> spawn(Callable<T> body) throws InterruptedException {
        FutureTask<T> task = new FutureTask<>(body);
        host.threads().virtual("user", task);
        pass(1);
        return task;
    }

    void pass(long seconds) throws InterruptedException {
        host.clock().sleep(Duration.ofSeconds(seconds).toNanos());
    }

    LibraryState.DriveState stateOf(int drive) {
        return library.state().drives().stream()
                .filter(state -> state.serial().equals(devices.drive(drive).serial()))
                .findFirst()
                .orElseThrow();
    }

    void close() throws Exception {
        simulation.run(library::close);
        // for a command in flight
        simulation.advance(Duration.ofMinutes(5).toNanos());
        simulation.close();
    }

    private void start() {
        bus = devices.bus();
        library = Library.open(bus, id, host, log::add);
    }
}
