package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.CartridgeRecords;
import org.scoutfs.archive.tape.CartridgeUse;
import org.scoutfs.archive.tape.LabelJob;
import org.scoutfs.archive.tape.LibraryJobs;
import org.scoutfs.host.HostThreads;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedLibrary;

/** The person at the library. Does only what the product has asked for, and takes up to two minutes for it. */
final class TapeOperator {
    private static final long MAX_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Whether the wrong cartridge is fetched now and then. */
    boolean errs = true;

    private final World world;
    private final VolumeLife life;
    private final TapeRoom room;
    private final HostThreads threads;
    private @Nullable ProcessLife command;
    private boolean stopped;
    private boolean running;

    TapeOperator(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
        this.room = world.tape;
        this.threads = life.cluster.simulation.host(1).threads();
    }

    void start() {
        stopped = false;
        running = true;
        threads.virtual("operator", () -> {
            try {
                while (!stopped) {
                    work();
                    room.clock.sleep(world.random.nextLong(MAX_PAUSE_NANOS));
                }
            } catch (Exception e) {
                world.found(e);
            } finally {
                running = false;
            }
        });
    }

    void stop() {
        stopped = true;
    }

    boolean isOver() {
        return !running;
    }

    private void work() throws Exception {
        // a store may have been lost since it asked
        room.exhausted.retainAll(world.stores);
        // Without a robot, a blank cartridge keeps a wanted one out of the drive, so they take turns.
        boolean wantedFirst = !room.hasRobot() && !room.exhausted.isEmpty() && !room.asked.isEmpty() && world.oneIn(2);
        for (TapeStore store : wantedFirst ? List.<TapeStore>of() : List.copyOf(room.exhausted)) {
            label(store);
        }
        for (String barcode : List.copyOf(room.asked)) {
            SimulatedCartridge cartridge = room.cartridges.get(barcode);
            if (cartridge == null || room.isGone(barcode) && isUnseen(barcode)) {
                giveUp(barcode);
            } else if (room.hasRobot()) {
                room.asked.remove(barcode);
                putIntoLibrary(cartridge);
            } else {
                putIntoDrive(cartridge);
            }
        }
    }

    /** All from the shelf, and what was exported, into slots. In the simulation. */
    void fetchAll() {
        for (SimulatedCartridge cartridge : List.copyOf(room.cartridges.values())) {
            if (room.library.addressOf(cartridge) == SimulatedLibrary.MAIL_SLOT) {
                room.library.removeFromSlot(cartridge);
            }
            room.library.insertIfAbsent(cartridge);
        }
    }

    private void putIntoLibrary(SimulatedCartridge cartridge) {
        if (room.library.addressOf(cartridge) >= 0) {
            return;
        }
        world.count(Event.CARTRIDGE_INSERTED);
        world.note(cartridge.barcode());
        boolean mailSlotIsFree = room.cartridges.values().stream()
                .noneMatch(other -> room.library.addressOf(other) == SimulatedLibrary.MAIL_SLOT);
        if (mailSlotIsFree && world.oneIn(2)) {
            room.library.put(SimulatedLibrary.MAIL_SLOT, cartridge);
        } else {
            room.library.insertIfAbsent(cartridge);
        }
    }

    /** Only when the product has ejected what was in it. */
    private void putIntoDrive(SimulatedCartridge cartridge) {
        SimulatedDrive drive = room.drives.getFirst();
        if (!drive.isThreaded()) {
            boolean wrong = errs && world.oneIn(8);
            SimulatedCartridge fetched = wrong ? world.any(List.copyOf(room.cartridges.values())) : cartridge;
            world.count(wrong ? Event.WRONG_CARTRIDGE_INSERTED : Event.CARTRIDGE_INSERTED);
            world.note(fetched.barcode());
            drive.remove();
            drive.insert(fetched);
        }
        if (drive.isThreaded() && cartridge.equals(drive.cartridge())) {
            room.asked.remove(cartridge.barcode());
        }
    }

    /** Until the store has a cartridge with room. */
    private void label(TapeStore store) throws IOException {
        CartridgeRecords records = store.data().cartridges();
        if (records.all().stream().anyMatch(this::takesArchives)) {
            room.exhausted.remove(store);
        } else if (room.hasRobot()) {
            List<String> barcodes = new ArrayList<>();
            for (SimulatedCartridge blank : store.unlabelled(3)) {
                putIntoLibrary(blank);
                barcodes.add(blank.barcode());
            }
            run(store, LabelJob.KIND, barcodes, Event.CARTRIDGES_LABELLED);
        } else {
            SimulatedDrive drive = room.drives.getFirst();
            SimulatedCartridge blank = store.unlabelled(1).getFirst();
            if (!drive.isThreaded()) {
                drive.remove();
                drive.insert(blank);
            }
            if (blank.equals(drive.cartridge())) {
                run(store, LabelJob.KIND, List.of(blank.barcode()), Event.CARTRIDGES_LABELLED);
            } else {
                run(store, LibraryJobs.EXPORT, List.of(drive.cartridge().barcode()), Event.CARTRIDGE_EXPORTED);
            }
        }
    }

    private boolean takesArchives(CartridgeRecord record) {
        SimulatedCartridge cartridge = room.cartridges.get(record.barcode());
        return record.state() == CartridgeRecord.State.OPEN
                && record.errors() <= 2
                && cartridge != null
                && !cartridge.equals(room.unloadable)
                && (!room.hasRobot() || room.library.addressOf(cartridge) >= 0);
    }

    /** One command at a time. */
    private void run(TapeStore store, String kind, List<String> arguments, Event event) {
        boolean powered = !stopped && life.machines.stream().noneMatch(machine -> machine.node.isCut());
        if (powered && (command == null || command.isEnded())) {
            world.count(event);
            command = TapeCommands.start(world, life, store, kind, arguments);
        }
    }

    private boolean isUnseen(String barcode) throws IOException {
        TapeStore store = room.owner(barcode);
        CartridgeRecord record = store == null ? null : store.record(barcode);
        return record != null && record.state() == CartridgeRecord.State.UNSEEN;
    }

    private void giveUp(String barcode) throws IOException {
        TapeStore store = room.owner(barcode);
        CartridgeRecord record = store == null ? null : store.record(barcode);
        if (record == null || record.state() == CartridgeRecord.State.LOST) {
            room.asked.remove(barcode);
        } else {
            run(store, CartridgeUse.LOSE, List.of(barcode), Event.CARTRIDGE_GIVEN_UP);
        }
    }
}
