package org.scoutfs.tape.sim;

import static org.scoutfs.tape.sim.Replies.check;
import static org.scoutfs.tape.sim.Replies.field;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.sim.SimulatedDrive.Fault;

/**
 * A simulated changer that follows SMC, with one robot, drives, slots and mail slots. Commands run one at a time, so an
 * operator's action waits until a move has ended.
 */
public final class SimulatedLibrary implements ScsiDevice {
    public static final int ROBOT = 0;
    public static final int MAIL_SLOT = 16;
    public static final int FIRST_DRIVE = 256;
    public static final int FIRST_SLOT = 4096;

    private static final int TAG_BYTES = 36;
    private static final int IDENTIFIER_BYTES = 36;

    /** The maximum number of elements in one status request. Larger requests are refused, as large libraries do. */
    private static final int MAX_ELEMENTS = 200;

    private record Range(int first, int count) {
        boolean has(int address) {
            return address >= first && address < first + count;
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Host host;
    private final Timing timing;
    private final List<SimulatedDrive> drives = new ArrayList<>();

    /** The address range of each element type, in the order of the type codes, which start at 1. */
    private final List<Range> ranges;

    private final Map<Integer, SimulatedCartridge> shelved = new ConcurrentHashMap<>();
    private final Map<SimulatedCartridge, Integer> sources = new HashMap<>();
    private final Set<ScsiDevice> unplugged = ConcurrentHashMap.newKeySet();
    private final Map<ScsiDevice, SimulatedBus.Handle> users = new ConcurrentHashMap<>();
    private final long[] counts = new long[256];
    private int attention = Replies.WAS_RESET;
    private volatile boolean doorOpen;
    private volatile boolean hasIdentifiers = true;
    private volatile boolean hasMediaIds = true;
    private volatile boolean hasSecondPorts;
    private volatile long cleaningNanos;
    private volatile @Nullable Fault fault;
    private long commandsBeforeFault;

    /** Creates a library with one mail slot. */
    public SimulatedLibrary(Host host, Timing timing, int driveCount, int slots) {
        this(host, timing, driveCount, slots, 1);
    }

    public SimulatedLibrary(Host host, Timing timing, int driveCount, int slots, int mailSlots) {
        this.host = host;
        this.timing = timing;
        for (int i = 0; i < driveCount; i++) {
            drives.add(new SimulatedDrive(host, timing, "SIM%07d".formatted(i)));
        }
        ranges = List.of(
                new Range(ROBOT, 1),
                new Range(FIRST_SLOT, slots),
                new Range(MAIL_SLOT, mailSlots),
                new Range(FIRST_DRIVE, driveCount));
    }

    /**
     * Creates a library whose buses have one drive and no changer. The operator uses {@code drive(0).insert} and
     * {@code remove}.
     */
    public static SimulatedLibrary withoutRobot(Host host, Timing timing) {
        SimulatedLibrary library = new SimulatedLibrary(host, timing, 1, 0, 0);
        library.setPlugged(library, false);
        return library;
    }

    /** Returns the bus through which a new process sees the devices. */
    public SimulatedBus bus() {
        List<ScsiDevice> devices = new ArrayList<>(drives.reversed());
        devices.add(this);
        if (hasSecondPorts) {
            drives.forEach(drive -> devices.add(drive.port(1)));
        }
        return new SimulatedBus(devices, unplugged, users);
    }

    /**
     * Returns the bus of a process on a second host of the SAN. Only reservations keep that host from using the drives.
     */
    public SimulatedBus busOfOtherHost() {
        List<ScsiDevice> devices = new ArrayList<>(List.of(this));
        drives.forEach(drive -> devices.add(drive.port(2)));
        return new SimulatedBus(devices, unplugged, new ConcurrentHashMap<>());
    }

    /** Gives the buses that are created from now on two paths to each drive. */
    public void connectSecondPorts() {
        hasSecondPorts = true;
    }

    /** Sets whether the library reports all eight characters of a barcode, or only the first six. */
    public void setMediaIds(boolean on) {
        hasMediaIds = on;
    }

    /** Makes the library clean the next drive that a cartridge is taken from, for the given time. */
    public void cleanNextDrive(Duration time) {
        cleaningNanos = time.toNanos();
    }

    /** Returns the cartridges by their addresses. */
    SortedMap<Integer, SimulatedCartridge> cartridgesByAddress() {
        SortedMap<Integer, SimulatedCartridge> places = new TreeMap<>(shelved);
        for (int i = 0; i < drives.size(); i++) {
            SimulatedCartridge loaded = drives.get(i).cartridge();
            if (loaded != null) {
                places.put(FIRST_DRIVE + i, loaded);
            }
        }
        return places;
    }

    /** Disconnects a drive or this changer from the host, or connects it again. */
    public void setPlugged(ScsiDevice device, boolean on) {
        if (on) {
            unplugged.remove(device);
        } else {
            unplugged.add(device);
            users.remove(device);
        }
    }

    /** Opens or closes the door. The changer is not ready while its door is open, and reports a change afterwards. */
    public void setDoorOpen(boolean open) {
        doorOpen = open;
    }

    /** Makes the element status leave out the identifiers of the drives. */
    public void hideIdentifiers() {
        hasIdentifiers = false;
    }

    /**
     * Schedules a fault like {@link SimulatedDrive#failAfter}. A power failure resets the changer after the command; a
     * write error has no effect.
     */
    public void failAfter(long commands, @Nullable Fault next) {
        commandsBeforeFault = commands;
        fault = next;
    }

    /** Returns how often the changer has received a command. */
    public long count(int opcode) {
        return counts[opcode];
    }

    /** Puts a cartridge into the first free slot, as an operator would. */
    public void insert(SimulatedCartridge cartridge) {
        Range slots = ranges.get(1);
        lock.lock();
        try {
            for (int address = slots.first; slots.has(address); address++) {
                if (at(address) == null) {
                    put(address, cartridge);
                    return;
                }
            }
        } finally {
            lock.unlock();
        }
        throw new IllegalStateException("no slot is free for " + cartridge.barcode());
    }

    /** Takes a cartridge out from wherever it is, as an operator would. Returns whether it was in the library. */
    public boolean remove(SimulatedCartridge cartridge) {
        lock.lock();
        try {
            int address = addressOf(cartridge);
            SimulatedDrive drive = driveAt(address);
            if (drive != null) {
                drive.remove();
            }
            put(address, null);
            return address >= 0;
        } finally {
            lock.unlock();
        }
    }

    /** Inserts a cartridge like {@link #insert}, unless another operator has already done so. */
    public void insertIfAbsent(SimulatedCartridge cartridge) {
        lock.lock();
        try {
            if (addressOf(cartridge) < 0) {
                insert(cartridge);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Removes a cartridge like {@link #remove}, unless it is in a drive. */
    public boolean removeFromSlot(SimulatedCartridge cartridge) {
        lock.lock();
        try {
            return driveAt(addressOf(cartridge)) == null && remove(cartridge);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the element address of a cartridge, or -1 if it is not in the library. */
    public int addressOf(SimulatedCartridge cartridge) {
        for (Range range : ranges) {
            for (int address = range.first; range.has(address); address++) {
                if (cartridge.equals(at(address))) {
                    return address;
                }
            }
        }
        return -1;
    }

    public SimulatedDrive drive(int number) {
        return drives.get(number);
    }

    /** Puts a cartridge into a slot or mail slot, as an operator would. Null empties the slot. */
    public void put(int address, @Nullable SimulatedCartridge cartridge) {
        lock.lock();
        try {
            shelved.compute(address, (_, _) -> cartridge);
            attention = Replies.MEDIUM_CHANGED;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String name() {
        return "simulated changer";
    }

    @Override
    public int maxTransferBytes() {
        return 1 << 20;
    }

    @Override
    public void close() {}

    @Override
    public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException {
        lock.lock();
        try {
            counts[cdb[0] & 0xff]++;
            Fault now = fault;
            if (now == null || commandsBeforeFault-- > 0) {
                return answer(cdb, data);
            }
            fault = null;
            return injectFault(now, cdb, data);
        } finally {
            lock.unlock();
        }
    }

    private Result injectFault(Fault now, byte[] cdb, MemorySegment data) throws IOException {
        if (now == Fault.RESET) {
            attention = Replies.WAS_RESET;
        }
        Result result = answer(cdb, data);
        if (now == Fault.POWER_FAILURE) {
            attention = Replies.WAS_RESET;
        }
        return switch (now) {
            case RESET, WRITE_ERROR -> result;
            case POWER_FAILURE, LOST_ANSWER -> throw new IOException("no answer: " + now);
            case KILL -> throw new SimulatedDrive.Killed();
        };
    }

    private Result answer(byte[] cdb, MemorySegment data) {
        if (cdb[0] == 0x12) {
            return Replies.inquiry(cdb, data, 8, "SIMULATED ROBOT", "SIMLIBRARY");
        }
        if (doorOpen) {
            attention = Replies.MEDIUM_CHANGED;
            return check(0x2_04_03);
        }
        if (attention != 0) {
            Result result = check(attention);
            attention = 0;
            return result;
        }
        return switch (cdb[0] & 0xff) {
            case 0x00 -> Replies.good(0);
            case 0x1a -> (cdb[2] & 0x3f) == 0x1d ? addresses(data) : check(Replies.INVALID_FIELD);
            case 0xa5 -> move((int) field(cdb, 4, 2), (int) field(cdb, 6, 2));
            case 0xb8 -> status(cdb, data);
            default -> check(Replies.UNKNOWN_COMMAND);
        };
    }

    private Result addresses(MemorySegment data) {
        ByteBuffer mode = ByteBuffer.allocate(24).putInt(23 << 24).putShort((short) 0x1d12);
        ranges.forEach(range -> mode.putShort((short) range.first).putShort((short) range.count));
        return Replies.data(mode, data);
    }

    private Result move(int from, int to) {
        if (!canHold(from) || !canHold(to)) {
            return check(0x5_21_01);
        }
        if (isBeingCleaned(from) || isBeingCleaned(to)) {
            return check(SimulatedDrive.CLEANING);
        }
        SimulatedCartridge cartridge = at(from);
        if (cartridge == null || at(to) != null) {
            return check(cartridge == null ? 0x5_3b_0e : 0x5_3b_0d);
        }
        SimulatedDrive source = driveAt(from);
        if (source != null && source.isThreaded()) {
            return check(0x5_3b_90);
        }
        Replies.passTime(host.clock(), Timing.nanos(timing.robotSeconds()));
        if (cartridge.stuck || source != null && source.isThreaded()) {
            return check(0x4_15_01);
        }
        if (source != null) {
            source.remove();
            if (cleaningNanos > 0) {
                source.clean(cleaningNanos);
                cleaningNanos = 0;
            }
        } else {
            shelved.remove(from);
            sources.put(cartridge, from);
        }
        SimulatedDrive target = driveAt(to);
        if (target != null) {
            target.insert(cartridge);
        } else {
            shelved.put(to, cartridge);
        }
        return Replies.good(0);
    }

    private Result status(byte[] cdb, MemorySegment data) {
        int type = cdb[1] & 0xf;
        if (type < 1 || type > ranges.size() || field(cdb, 4, 2) > MAX_ELEMENTS) {
            return check(Replies.INVALID_FIELD);
        }
        Range range = ranges.get(type - 1);
        int first = Math.max(range.first, (int) field(cdb, 2, 2));
        int count = Math.clamp(range.first + range.count - first, 0, (int) field(cdb, 4, 2));
        boolean tags = (cdb[1] & 0x10) != 0;
        boolean identifiers = (cdb[6] & 1) != 0 && type == 4 && hasIdentifiers;
        int length = 16 + (tags ? TAG_BYTES : 0) + (identifiers ? IDENTIFIER_BYTES : 0);
        ByteBuffer answer = ByteBuffer.allocate(16 + count * length);
        answer.putShort((short) first).putShort((short) count).putInt(8 + count * length);
        answer.put((byte) type)
                .put((byte) (tags ? 0x80 : 0))
                .putShort((short) length)
                .putInt(count * length);
        for (int i = 0; i < count; i++) {
            describe(first + i, answer.slice(16 + i * length, length), tags, identifiers);
        }
        return Replies.data(answer, data);
    }

    private void describe(int address, ByteBuffer into, boolean tags, boolean identifiers) {
        SimulatedCartridge cartridge = isBeingCleaned(address) ? new SimulatedCartridge("CLN001L1") : at(address);
        SimulatedDrive drive = driveAt(address);
        boolean reachable = address != ROBOT && (drive == null || !drive.isThreaded());
        into.putShort(0, (short) address).put(2, (byte) ((cartridge != null ? 1 : 0) | (reachable ? 8 : 0)));
        if (cartridge != null) {
            Integer source = sources.get(cartridge);
            into.put(9, (byte) (source != null ? 0x81 : 1)).putShort(10, source != null ? source.shortValue() : 0);
            if (tags) {
                String barcode = cartridge.barcode();
                into.put(
                        12,
                        Replies.padded(hasMediaIds || barcode.length() != 8 ? barcode : barcode.substring(0, 6), 32));
            }
        }
        if (identifiers && drive != null) {
            into.position(12 + (tags ? TAG_BYTES : 0)).put(new byte[] {2, 1, 0, 34});
            into.put(Replies.padded("SCOUTFS", 8)).put(Replies.padded(SimulatedDrive.PRODUCT, 16));
            into.put(Replies.padded(drive.serial(), 10));
        }
    }

    private boolean isBeingCleaned(int address) {
        SimulatedDrive drive = driveAt(address);
        return drive != null && drive.isBeingCleaned();
    }

    boolean canHold(int address) {
        return address != ROBOT && ranges.stream().anyMatch(range -> range.has(address));
    }

    private @Nullable SimulatedDrive driveAt(int address) {
        return ranges.getLast().has(address) ? drives.get(address - FIRST_DRIVE) : null;
    }

    private @Nullable SimulatedCartridge at(int address) {
        SimulatedDrive drive = driveAt(address);
        return drive != null ? drive.cartridge() : shelved.get(address);
    }
}
