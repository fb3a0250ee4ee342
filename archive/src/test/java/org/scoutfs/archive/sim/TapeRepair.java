package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.tape.CartridgeCheck;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.archive.tape.CartridgeUse;
import org.scoutfs.archive.tape.LabelJob;
import org.scoutfs.archive.tape.LibraryJobs;
import org.scoutfs.archive.tape.Repack;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.sim.SimulatedCartridge;

/** Without faults, verify finds each cartridge with a damaged copy, and repack makes anew what has a sound source. */
final class TapeRepair {
    private final World world;
    private final VolumeLife life;
    private final TapeRoom room;
    private final TapeStore store;

    /** Whether repack has left copies to the agent, because their indexes are lost. */
    private boolean rewrites;

    TapeRepair(World world, VolumeLife life, TapeStore store) {
        this.world = world;
        this.life = life;
        this.room = world.tape;
        this.store = store;
    }

    void run() throws Exception {
        List<Node> repairable = new ArrayList<>();
        Set<String> barcodes = new TreeSet<>();
        for (Node file : world.history.now().files()) {
            ArchiveRecord record = life.cluster.call(() -> life.record(file, store));
            if (record != null && store.read(record) == null && life.cluster.call(() -> hasSource(file))) {
                repairable.add(file);
                barcodes.addAll(store.unreadable(record));
            }
        }
        if (barcodes.isEmpty()) {
            return;
        }
        life.cluster.run(life.operator::fetchAll);
        run(LibraryJobs.IMPORT, List.of());
        for (String barcode : barcodes) {
            boolean lost = !room.cartridges.containsKey(barcode);
            run(lost ? CartridgeUse.LOSE : CartridgeCheck.KIND, List.of(barcode));
            CartridgeRecord record = store.record(barcode);
            world.require(record == null || record.state().compareTo(State.SUSPECT) >= 0, "verify trusts %s", record);
            world.count(Event.CARTRIDGE_VERIFIED);
            if (!lost && room.soundDrives() == 1) {
                // one drive cannot copy from it
                return;
            }
            repack(barcode);
        }
        for (Node file : repairable) {
            if (rewrites) {
                new Calm(world, life)
                        .poll(
                                "the agent has written " + file + " again",
                                VolumeLife.PROGRESS_NANOS,
                                () -> store.read(life.cluster.call(() -> life.record(file, store))) != null);
            }
            ArchiveRecord record = life.cluster.call(() -> life.record(file, store));
            world.require(store.read(record) != null, "after a repack of %s, %s lacks %s", barcodes, store, file);
            world.count(Event.COPY_MADE_ANEW);
        }
    }

    /** In the simulation. */
    private boolean hasSource(Node file) throws FsException, IOException {
        Machine first = life.machines.getFirst();
        boolean found = !RandomUser.isOffline(first.node.vfs(), file);
        for (SimulatedStore other : world.stores) {
            found |= life.isArchived(first, file, other) && !other.wasDamaged(life.record(file, other));
        }
        return found && life.isArchived(first, file, store);
    }

    private void repack(String barcode) throws Exception {
        // Each attempt writes the whole catalog, which may take many of these tiny cartridges.
        for (int count = 4; run(Repack.KIND, List.of(barcode)).contains("cartridge with room"); count *= 2) {
            List<String> blanks = store.unlabelled(count).stream()
                    .map(SimulatedCartridge::barcode)
                    .toList();
            life.cluster.run(life.operator::fetchAll);
            run(LabelJob.KIND, blanks);
        }
    }

    /** @return what it has printed */
    private String run(String kind, List<String> arguments) {
        ProcessLife command = TapeCommands.start(world, life, store, kind, arguments);
        life.await(kind + " ends", command::isEnded);
        rewrites |= command.said().contains("to tape again");
        return command.said();
    }
}
