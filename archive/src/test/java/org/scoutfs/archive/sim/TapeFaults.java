package org.scoutfs.archive.sim;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.scoutfs.archive.tape.CartridgeCheck;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.LibraryJobs;
import org.scoutfs.archive.tape.RebuildJob;
import org.scoutfs.archive.tape.Repack;
import org.scoutfs.archive.tape.Scope;
import org.scoutfs.host.Simulation;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive.Fault;

/** The steps of a {@link Turmoil} that befall drives and cartridges. Bad blocks are its own damage. */
final class TapeFaults {
    private static final int MAX_REBUILDS = 20;

    /** About as many as a batch has. */
    private static final int MAX_STEPS = 80;

    private static final List<Fault> OF_DRIVES =
            List.of(Fault.RESET, Fault.POWER_FAILURE, Fault.WRITE_ERROR, Fault.LOST_ANSWER);

    private final World world;
    private final VolumeLife life;
    private final TapeRoom room;
    private final Map<TapeStore, Map<String, byte[]>> backups = new HashMap<>();

    TapeFaults(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
        this.room = world.tape;
    }

    /** @param steps takes a weight and a step */
    void addTo(BiConsumer<Integer, Simulation.Body> steps) {
        steps.accept(room.has(TapeFeature.DEVICE_FAULTS) ? 10 : 0, this::failDevice);
        steps.accept(room.has(TapeFeature.KILLS_AT_STEPS) ? 6 : 0, this::killAgent);
        steps.accept(room.has(TapeFeature.STUCK) ? 3 : 0, this::jam);
        steps.accept(room.has(TapeFeature.SHELF) && room.hasRobot() ? 5 : 0, this::shelve);
        steps.accept(room.has(TapeFeature.FOREIGN) && room.hasRobot() ? 1 : 0, this::overwrite);
        steps.accept(room.has(TapeFeature.LOSSES) ? 2 : 0, this::lose);
        steps.accept(room.has(TapeFeature.OLD_RECORDS) ? 2 : 0, this::setRecordBack);
        steps.accept(room.has(TapeFeature.JOBS) ? 8 : 0, this::runJob);
        steps.accept(room.has(TapeFeature.SITE_ANSWERS) ? 8 : 0, this::answerAsASiteDoes);
        steps.accept(room.has(TapeFeature.OLD_WARM_PLACES) && room.hasRobot() ? 8 : 0, this::useBackup);
    }

    private void answerAsASiteDoes() {
        int choice = world.random.nextInt(4);
        room.setLacksKeys(choice == 0);
        if (choice == 0) {
            world.count(Event.KEY_SERVER_DOWN);
        } else if (choice == 1 && room.hasRobot()) {
            room.library.cleanNextDrive(Duration.ofSeconds(10 + world.random.nextInt(300)));
            world.count(Event.DRIVE_CLEANED);
        } else {
            world.any(room.drives).announce(world.any(List.of(0x6_2a_10, 0x6_2a_12, 0x6_ee_18, 0x6_ee_19)));
        }
    }

    /** Makes a backup, or puts it back. The operator may then repack before reading what the manual says of that. */
    private void useBackup() throws Exception {
        TapeStore store = world.any(room.tapeStores());
        Map<String, byte[]> backup = backups.remove(store);
        if (backup == null) {
            backups.put(store, store.backUp());
            return;
        }
        life.machines.forEach(machine -> machine.processes.forEach(ProcessLife::kill));
        room.endFaults();
        world.stores.forEach(other -> other.fault = SimulatedStore.Fault.NONE);
        life.cluster.run(life.operator::fetchAll);
        store.goBackTo(backup);
        world.count(Event.WARM_PLACE_WENT_BACK);
        if (world.oneIn(2)) {
            await(store, Repack.KIND, List.of(anyCartridge().barcode()));
        }
        // The operator's own labelling may hold the drives.
        List<String> all = new Scope(List.of(), true).toArguments();
        for (int attempt = 0;
                attempt < MAX_REBUILDS && await(store, RebuildJob.KIND, all).contains("' is in use");
                attempt++) {
            life.advance(TimeUnit.SECONDS.toNanos(5));
        }
    }

    /** Returns why the command has failed; empty if it has not. */
    @CanIgnoreReturnValue
    private String await(TapeStore store, String kind, List<String> arguments) {
        ProcessLife command = TapeCommands.start(world, life.machines.getFirst(), store, kind, arguments);
        world.require(life.advanceUntil(3 * VolumeLife.PROGRESS_NANOS, command::isEnded), "%s does not end", kind);
        Exception failure = command.failure();
        return failure == null ? "" : ProcessLife.messages(failure);
    }

    /** It may fail for many reasons. What counts is that nothing is lost. */
    private void runJob() {
        String barcode = anyCartridge().barcode();
        TapeStore store = room.owner(barcode);
        if (store == null) {
            return;
        }
        int choice = world.random.nextInt(8);
        String kind = choice == 0 ? LibraryJobs.EXPORT : choice < 3 ? CartridgeCheck.KIND : Repack.KIND;
        List<String> arguments = choice == 3 ? List.of(barcode, Repack.RETIRE) : List.of(barcode);
        ProcessLife command = TapeCommands.start(world, life, store, kind, arguments);
        if (room.has(TapeFeature.KILLS_AT_STEPS) && world.oneIn(3)) {
            command.killAfterSteps(world.random.nextInt(2 * MAX_STEPS));
        }
    }

    private void failDevice() {
        if (room.hasRobot() && world.oneIn(5)) {
            room.library.failAfter(world.random.nextInt(10), world.any(OF_DRIVES));
            world.count(Event.CHANGER_FAULT);
        } else {
            Fault fault = world.any(OF_DRIVES);
            room.failAfter(world.random.nextInt(fault == Fault.WRITE_ERROR ? MAX_STEPS / 4 : MAX_STEPS), fault);
        }
    }

    private void killAgent() {
        ProcessLife agent = life.agents.on(life.machines.getFirst());
        if (agent != null) {
            agent.killAfterSteps(world.random.nextInt(world.oneIn(3) ? 3 * MAX_STEPS : MAX_STEPS));
        }
    }

    /** Frees all cartridges, or makes one stick: mostly one in a drive. */
    private void jam() {
        room.stick(null);
        SimulatedCartridge loaded = world.any(room.drives).cartridge();
        if (!world.oneIn(3)) {
            SimulatedCartridge stuck = loaded != null && world.oneIn(2) ? loaded : anyCartridge();
            room.stick(stuck);
            world.count(Event.CARTRIDGE_STUCK);
            world.note(stuck.barcode());
        }
    }

    /** Mostly one with archives. */
    private SimulatedCartridge anyCartridge() {
        List<SimulatedCartridge> all = List.copyOf(room.cartridges.values());
        List<SimulatedCartridge> used =
                all.stream().filter(cartridge -> cartridge.filemarks() > 1).toList();
        return world.any(used.isEmpty() || world.oneIn(4) ? all : used);
    }

    /** @return false if it is in a drive */
    private boolean takeOut(SimulatedCartridge cartridge) throws Exception {
        return life.cluster.call(() -> {
            if (room.hasRobot()) {
                return room.library.removeFromSlot(cartridge) || room.library.addressOf(cartridge) < 0;
            }
            return !room.isInDrive(cartridge);
        });
    }

    private void shelve() throws Exception {
        SimulatedCartridge cartridge = anyCartridge();
        if (takeOut(cartridge)) {
            world.count(Event.CARTRIDGE_SHELVED);
            world.note(cartridge.barcode());
        }
    }

    /** Another program has taken a cartridge that had only its label. */
    private void overwrite() throws Exception {
        SimulatedCartridge cartridge = world.any(List.copyOf(room.cartridges.values()));
        if (takeOut(cartridge)) {
            boolean empty = cartridge.size() == 2;
            SimulatedCartridge back = empty ? room.foreign(cartridge.barcode()) : cartridge;
            life.cluster.run(() -> room.library.insertIfAbsent(back));
            if (empty) {
                world.count(Event.CARTRIDGE_OVERWRITTEN);
            }
        }
    }

    private void lose() throws Exception {
        SimulatedCartridge cartridge = anyCartridge();
        for (TapeStore store : room.tapeStores()) {
            if (store.owns(cartridge.barcode()) && room.cartridges.size() > 2 && takeOut(cartridge)) {
                room.cartridges.remove(cartridge.barcode());
                store.noteDamage(cartridge.barcode(), _ -> true);
                world.count(Event.CARTRIDGE_LOST);
                world.note(cartridge.barcode());
            }
        }
    }

    /** As if it came from a backup. Files name archives that the record does not know. */
    private void setRecordBack() throws IOException {
        TapeStore store = world.any(room.tapeStores());
        String barcode = anyCartridge().barcode();
        // no backup is made within a rebuild; its records would need another one
        List<CartridgeRecord> records = store.records.getOrDefault(barcode, List.of()).stream()
                .filter(record -> record.state() != CartridgeRecord.State.UNSEEN)
                .toList();
        if (store.record(barcode) != null && records.size() > 1) {
            life.machines.getFirst().processes.forEach(ProcessLife::kill);
            store.data().cartridges().put(world.any(records));
            store.forgetCopies();
            world.count(Event.CARTRIDGE_RECORD_WENT_BACK);
            world.note(barcode);
        }
    }
}
