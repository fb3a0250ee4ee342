package org.scoutfs.archive.sim;

import static org.scoutfs.tape.sim.SimulatedDrive.LOCATE_10;
import static org.scoutfs.tape.sim.SimulatedDrive.LOCATE_16;
import static org.scoutfs.tape.sim.SimulatedDrive.READ;
import static org.scoutfs.tape.sim.SimulatedDrive.REWIND;
import static org.scoutfs.tape.sim.SimulatedDrive.SPACE;
import static org.scoutfs.tape.sim.SimulatedDrive.WRITE;
import static org.scoutfs.tape.sim.SimulatedDrive.WRITE_FILEMARKS;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Result;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.sim.SimulatedBus;
import org.scoutfs.tape.sim.SimulatedDrive;

/** The tape devices as one process has them. It can be killed before any command, and each one is checked. */
final class WatchedBus implements ScsiBus {
    private static final int LOAD_UNLOAD = 0x1b;
    private static final int MOVE_MEDIUM = 0xa5;
    private static final int VOLUME_OVERFLOW = 0xd;
    private static final Set<Integer> MOVES =
            Set.of(REWIND, READ, WRITE, WRITE_FILEMARKS, SPACE, LOCATE_10, LOCATE_16, LOAD_UNLOAD, MOVE_MEDIUM);

    private final ProcessLife process;
    private final TapeRoom room;
    private final SimulatedBus bus;

    WatchedBus(ProcessLife process) {
        this.process = process;
        this.room = process.world.tape;
        this.bus = room.library.bus();
    }

    void kill() {
        room.interruptions++;
        bus.kill();
    }

    @Override
    public List<String> names() {
        return bus.names();
    }

    @Override
    public ScsiDevice open(String name) throws IOException {
        requireAlive();
        SimulatedDrive drive = room.drives.stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElse(null);
        return new Device(bus.open(name), drive);
    }

    private void requireAlive() throws IOException {
        if (process.isEnded()) {
            throw new IOException("the process is killed");
        }
    }

    private final class Device implements ScsiDevice {
        private final ScsiDevice device;

        /** Null for the changer. */
        private final @Nullable SimulatedDrive drive;

        Device(ScsiDevice device, @Nullable SimulatedDrive drive) {
            this.device = device;
            this.drive = drive;
        }

        @Override
        public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                throws IOException {
            int opcode = cdb[0] & 0xff;
            // a poll changes nothing, and most commands would be those
            if (MOVES.contains(opcode) || opcode == SimulatedDrive.READ_POSITION) {
                process.beforeStep(Event.KILLED_AT_DRIVE);
                requireAlive();
                room.moves++;
                process.world.note(name() + " " + HexFormat.of().formatHex(cdb));
            }
            requireAlive();
            if (drive == null) {
                return device.execute(cdb, direction, data, timeout);
            }
            room.beforeCommand(process, drive, opcode == WRITE || opcode == WRITE_FILEMARKS);
            try {
                Result result = device.execute(cdb, direction, data, timeout);
                if (opcode == WRITE && result.sense().length > 2 && (result.sense()[2] & 0xf) == VOLUME_OVERFLOW) {
                    process.world.count(Event.PHYSICAL_END);
                    room.interruptions++;
                }
                return result;
            } finally {
                room.afterCommand(drive);
            }
        }

        @Override
        public String name() {
            return device.name();
        }

        @Override
        public int maxTransferBytes() {
            return device.maxTransferBytes();
        }

        @Override
        public void close() throws IOException {
            device.close();
        }
    }
}
