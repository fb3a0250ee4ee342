package org.scoutfs.tape.sim;

import static org.scoutfs.tape.sim.Replies.END_OF_MEDIUM;
import static org.scoutfs.tape.sim.Replies.INVALID_FIELD;
import static org.scoutfs.tape.sim.Replies.check;
import static org.scoutfs.tape.sim.Replies.field;
import static org.scoutfs.tape.sim.Replies.good;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.Host;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.sim.SimulatedCartridge.Recorded;

/** A simulated drive that follows SSC, with blocks of variable length in one partition. Thread-safe. */
public final class SimulatedDrive implements ScsiDevice {
    public static final int REWIND = 0x01;
    public static final int READ = 0x08;
    public static final int WRITE = 0x0a;
    public static final int WRITE_FILEMARKS = 0x10;
    public static final int SPACE = 0x11;
    public static final int LOCATE_10 = 0x2b;
    public static final int READ_POSITION = 0x34;
    public static final int LOCATE_16 = 0x92;

    static final String PRODUCT = "SIMULATED LTO-9";

    private static final int MAX_BLOCK_BYTES = 8 << 20;
    private static final int NO_MEDIUM = 0x2_3a_00;
    private static final int END_OF_DATA = 0x8_00_05;
    private static final int END_NOT_FOUND = 0x3_14_03;
    static final int CLEANING = 0x2_30_03;

    /** The faults that can be injected into a command. */
    public enum Fault {
        /** The buffer is lost, the tape rewound, and the command gets a unit attention. */
        RESET,
        /**
         * Like a reset, but the command gets no answer, and a tape that was being written is left without its
         * end-of-data mark.
         */
        POWER_FAILURE,
        /** The buffer is lost, the last block on the tape may be unreadable, and the error is deferred. */
        WRITE_ERROR,
        /** The command is executed, and its answer is lost. */
        LOST_ANSWER,
        /** The host's process dies: no command arrives until {@link #reconnect}. The drive keeps its buffer. */
        KILL
    }

    /** Thrown by a command that was hit by {@link Fault#KILL}. */
    static final class Killed extends IOException {
        private static final long serialVersionUID = 1;

        Killed() {
            super("no answer: KILL");
        }
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Host host;
    private final Timing timing;
    private final String serial;
    private final long[] counts = new long[256];
    private final Set<Integer> unsupported = new HashSet<>();
    private final Set<Integer> alerts = new HashSet<>();

    private final Reservations reservations = new Reservations();
    private final Map<Integer, ScsiDevice> ports = new ConcurrentHashMap<>();
    private volatile boolean dirty;
    private volatile boolean lacksKey;
    private volatile boolean newTapeIsError;
    private volatile int notice;
    private volatile long cleanedNanos;
    private @Nullable SimulatedCartridge cartridge;
    private @Nullable Transport transport;
    private @Nullable String refusedSuffix;
    private long readyNanos;
    private int attention = Replies.WAS_RESET;
    private boolean connected = true;
    private @Nullable Fault fault;
    private long commandsBeforeFault;

    public SimulatedDrive(Host host, Timing timing, String serial) {
        this.host = host;
        this.timing = timing;
        this.serial = serial;
        this.cleanedNanos = host.clock().nanoTime();
    }

    /** Inserts a cartridge, as an operator or the robot would. The drive threads the cartridge by itself. */
    public void insert(SimulatedCartridge inserted) {
        locked(() -> {
            if (cartridge != null) {
                throw new IllegalStateException(name() + " has " + cartridge.barcode());
            }
            cartridge = inserted;
            thread(inserted);
        });
    }

    /** Removes the cartridge, by force if it is threaded. Buffered data is written first. */
    public void remove() {
        locked(() -> {
            if (transport != null) {
                transport.unthread();
            }
            transport = null;
            cartridge = null;
        });
    }

    /**
     * Schedules a fault for the command that follows the given number of other commands. Replaces a fault that has not
     * happened yet.
     */
    public void failAfter(long commands, @Nullable Fault next) {
        locked(() -> {
            commandsBeforeFault = commands;
            fault = next;
        });
    }

    public boolean hasPendingFault() {
        return fault != null;
    }

    public void reconnect() {
        locked(() -> connected = true);
    }

    /** Makes the drive reject these commands as unknown. */
    public void refuse(int... opcodes) {
        for (int opcode : opcodes) {
            locked(() -> unsupported.add(opcode));
        }
    }

    /**
     * Makes the drive refuse the cartridges whose barcodes end with a suffix, as a drive of another generation would.
     */
    public void refuseCartridges(String suffix) {
        locked(() -> refusedSuffix = suffix);
    }

    /**
     * Sets whether the drive is dirty. A dirty drive fails to read or write any block, with the errors of a bad
     * cartridge.
     */
    public void setDirty(boolean on) {
        dirty = on;
    }

    /** Sets whether the library's key server is down, so that no block can be read or written. */
    public void setLacksKey(boolean on) {
        lacksKey = on;
    }

    /** Makes the drive answer 3/14/03 on a tape that was never written, as HP's LTO-4 does. */
    public void reportNewTapeAsError() {
        newTapeIsError = true;
    }

    /** Makes the next read or write get this unit attention, such as {@code 0x6_2a_12}, without any other effect. */
    public void announce(int sense) {
        notice = sense;
    }

    /** Makes the drive busy for the given time, as if the library had inserted its cleaning cartridge. */
    void clean(long nanos) {
        cleanedNanos = host.clock().nanoTime() + nanos;
    }

    boolean isBeingCleaned() {
        return host.clock().nanoTime() - cleanedNanos < 0;
    }

    /** Returns another path to this drive. The drive itself is port 0. */
    public ScsiDevice port(int number) {
        return number == 0 ? this : ports.computeIfAbsent(number, Port::new);
    }

    private final class Port implements ScsiDevice {
        private final int number;

        Port(int number) {
            this.number = number;
        }

        @Override
        public String name() {
            return SimulatedDrive.this.name() + " port " + (char) ('a' + number);
        }

        @Override
        public int maxTransferBytes() {
            return MAX_BLOCK_BYTES;
        }

        @Override
        public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                throws IOException {
            return receive(number, cdb, data);
        }

        @Override
        public void close() {}
    }

    /** Sets a TapeAlert flag, until it is read. */
    public void alert(int flag) {
        locked(() -> alerts.add(flag));
    }

    /** Returns how often the drive has received a command. */
    public long count(int opcode) {
        return counts[opcode];
    }

    @Override
    public String name() {
        return "drive " + serial;
    }

    @Override
    public int maxTransferBytes() {
        return MAX_BLOCK_BYTES;
    }

    @Override
    public void close() {}

    @Override
    public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException {
        return receive(0, cdb, data);
    }

    private Result receive(int port, byte[] cdb, MemorySegment data) throws IOException {
        lock.lock();
        try {
            if (!connected) {
                throw new IOException("the process is killed");
            }
            counts[cdb[0] & 0xff]++;
            Fault now = fault;
            if (now == null || commandsBeforeFault-- > 0) {
                return answer(port, cdb, data);
            }
            fault = null;
            return injectFault(now, port, cdb, data);
        } finally {
            lock.unlock();
        }
    }

    public String serial() {
        return serial;
    }

    public @Nullable SimulatedCartridge cartridge() {
        return cartridge;
    }

    /** Returns whether a cartridge is threaded. That is false once the cartridge is ejected. */
    public boolean isThreaded() {
        return transport != null;
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    private Transport thread(SimulatedCartridge threaded) {
        Transport tape = new Transport(threaded, host.clock(), timing);
        transport = tape;
        readyNanos = host.clock().nanoTime() + Timing.nanos(timing.loadSeconds());
        attention = Replies.MEDIUM_CHANGED;
        return tape;
    }

    private Result injectFault(Fault now, int port, byte[] cdb, MemorySegment data) throws IOException {
        switch (now) {
            case RESET -> {
                reset(true);
                return answer(port, cdb, data);
            }
            case WRITE_ERROR -> {
                return failToWrite() ? Replies.deferred(0x3_0c_00) : answer(port, cdb, data);
            }
            case POWER_FAILURE -> {
                reset(false);
                reservations.losePower();
                readyNanos = host.clock().nanoTime() + Timing.nanos(timing.loadSeconds());
            }
            case LOST_ANSWER -> answer(port, cdb, data);
            case KILL -> {
                connected = false;
                throw new Killed();
            }
        }
        throw new IOException("no answer: " + now);
    }

    private void reset(boolean marksEnd) {
        if (transport != null) {
            if (transport.loseBuffer(host.random())) {
                transport.cartridge.endIsMarked = marksEnd;
            }
            transport.position = 0;
        }
        attention = Replies.WAS_RESET;
    }

    private boolean failToWrite() {
        if (transport == null || !transport.isWriting()) {
            return false;
        }
        if (transport.loseBuffer(host.random()) && host.random().nextInt(2) == 0) {
            transport.cartridge.append(MemorySegment.ofArray(new byte[1]));
            transport.cartridge.damage(transport.position);
        }
        return true;
    }

    private Result answer(int port, byte[] cdb, MemorySegment data) {
        int opcode = cdb[0] & 0xff;
        if (opcode == 0x12) {
            return Replies.inquiry(cdb, data, 1, PRODUCT, serial);
        }
        boolean ready = transport != null && host.clock().nanoTime() - readyNanos >= 0;
        if (attention == Replies.WAS_RESET || (attention != 0 && ready)) {
            Result result = check(attention);
            attention = 0;
            return result;
        }
        if (unsupported.contains(opcode)) {
            return check(Replies.UNKNOWN_COMMAND);
        }
        if (opcode == 0x5f) {
            return reservations.answer(port, cdb, data);
        }
        if (reservations.excludes(port) && opcode != 0x05 && opcode != 0x4d) {
            return Reservations.CONFLICT;
        }
        if (isBeingCleaned() && opcode != 0x4d) {
            return check(CLEANING);
        }
        return switch (opcode) {
            case 0x05 ->
                Replies.data(ByteBuffer.allocate(6).putInt(MAX_BLOCK_BYTES).putShort((short) 1), data);
            case 0x15 -> data.get(ValueLayout.JAVA_INT_UNALIGNED, 8) == 0 ? good(12) : check(0x5_26_00);
            case 0x1a -> modeSense(cdb[2] & 0x3f, data);
            case 0x1b -> loadOrUnload((cdb[4] & 1) != 0);
            case 0x4d -> logSense(cdb[2] & 0x3f, data);
            default ->
                transport != null && ready
                        ? onTape(transport, cdb, data)
                        : check(transport != null ? 0x2_04_01 : cartridge != null ? 0x2_04_02 : NO_MEDIUM);
        };
    }

    private boolean isRefused(SimulatedCartridge loaded) {
        return refusedSuffix != null && loaded.barcode().endsWith(refusedSuffix);
    }

    /** Returns the sense code with which a command fails before it touches the tape, or 0 if it does not fail. */
    private int obstacle(Transport tape, int opcode) {
        boolean hasBlock = tape.position < tape.cartridge.size()
                && !tape.cartridge.objects.get(tape.position).isFilemark();
        if (isRefused(tape.cartridge) || !tape.cartridge.loadable) {
            return tape.cartridge.loadable ? 0x2_30_00 : 0x3_53_00;
        }
        if (opcode == READ && newTapeIsError && tape.cartridge.size() == 0) {
            return END_NOT_FOUND;
        }
        if (opcode != WRITE && !(opcode == READ && hasBlock)) {
            return 0;
        }
        int announced = notice;
        notice = 0;
        return announced != 0 ? announced : lacksKey ? 0x7_ee_0e : !dirty ? 0 : opcode == READ ? 0x3_11_00 : 0x3_0c_00;
    }

    private Result onTape(Transport tape, byte[] cdb, MemorySegment data) {
        int obstacle = obstacle(tape, cdb[0] & 0xff);
        if (obstacle != 0) {
            return check(obstacle);
        }
        return switch (cdb[0] & 0xff) {
            case 0x00 -> good(0);
            case 0x04 -> format(tape);
            case REWIND -> locate(tape, 0);
            case READ -> cdb[1] == 0 ? read(tape, data.asSlice(0, field(cdb, 2, 3))) : check(INVALID_FIELD);
            case WRITE -> cdb[1] == 0 ? write(tape, data.asSlice(0, field(cdb, 2, 3))) : check(INVALID_FIELD);
            case WRITE_FILEMARKS -> writeFilemarks(tape, field(cdb, 2, 3), (cdb[1] & 1) != 0);
            case SPACE ->
                switch (cdb[1]) {
                    case 1 -> spaceFilemarks(tape, (int) field(cdb, 2, 3) << 8 >> 8);
                    case 3 -> spaceToEnd(tape);
                    default -> check(INVALID_FIELD);
                };
            case LOCATE_10 -> locate(tape, field(cdb, 3, 4));
            case LOCATE_16 -> locate(tape, field(cdb, 4, 8));
            case READ_POSITION -> readPosition(tape, cdb[1], data);
            default -> check(Replies.UNKNOWN_COMMAND);
        };
    }

    private Result modeSense(int page, MemorySegment data) {
        boolean protect = cartridge != null && cartridge.isProtected();
        ByteBuffer mode = ByteBuffer.allocate(page == 0x11 ? 28 : 12);
        mode.put(new byte[] {(byte) (mode.capacity() - 1), 0, (byte) (protect ? 0x90 : 0x10), 8, 0x60});
        if (page == 0x11) {
            mode.put(12, new byte[] {0x11, 14, 3, (byte) (cartridge != null && cartridge.partitioned ? 1 : 0)});
        }
        return Replies.data(mode, data);
    }

    private static Result format(Transport tape) {
        if (tape.position != 0 || tape.cartridge.isProtected()) {
            return check(tape.position != 0 ? 0x5_3b_0c : 0x7_27_00);
        }
        tape.cartridge.cutAt(0);
        tape.cartridge.partitioned = false;
        return good(0);
    }

    private Result logSense(int page, MemorySegment data) {
        if (page == 0x2e) {
            ByteBuffer flags = ByteBuffer.allocate(4 + 64 * 5).putInt(page << 24 | 64 * 5);
            for (int flag = 1; flag <= 64; flag++) {
                flags.putInt(flag << 16 | 1).put((byte) (alerts.remove(flag) ? 1 : 0));
            }
            return Replies.data(flags, data);
        }
        if (page != 0x31) {
            return check(INVALID_FIELD);
        }
        long total = cartridge == null ? 0 : cartridge.warningBytes();
        long left = cartridge == null ? 0 : Math.max(0, total - cartridge.usedBytes());
        ByteBuffer mebibytes = ByteBuffer.allocate(20).putInt(page << 24 | 16);
        mebibytes.putInt(1 << 16 | 4).putInt((int) (left >> 20));
        return Replies.data(mebibytes.putInt(3 << 16 | 4).putInt((int) (total >> 20)), data);
    }

    private Result loadOrUnload(boolean load) {
        if (cartridge == null) {
            return check(NO_MEDIUM);
        }
        if (load) {
            Transport tape = transport == null ? thread(cartridge) : transport;
            Replies.passTime(host.clock(), readyNanos - host.clock().nanoTime());
            return locate(tape, 0);
        }
        if (cartridge.stuck) {
            return check(0x3_53_00);
        }
        if (transport != null) {
            transport.unthread();
        }
        transport = null;
        return good(0);
    }

    private static Result read(Transport tape, MemorySegment into) {
        int asked = (int) into.byteSize();
        tape.flush();
        if (tape.position == tape.cartridge.size()) {
            return end(tape, asked);
        }
        Recorded object = tape.cartridge.objects.get(tape.position);
        int length = Math.min(asked, object.length());
        boolean readable = tape.cartridge.read(tape.position, into.asSlice(0, length));
        tape.readPast();
        if (!readable) {
            return check(0x3_11_00, 0, asked, 0);
        }
        if (object.isFilemark()) {
            return check(0x0_00_01, Replies.FILEMARK, asked, 0);
        }
        return object.length() == asked ? good(asked) : check(0, Replies.WRONG_LENGTH, asked - object.length(), length);
    }

    private static Result write(Transport tape, MemorySegment block) {
        int length = (int) block.byteSize();
        if (tape.cartridge.isProtected()) {
            return check(0x7_27_00);
        }
        if (tape.bytes() + length > tape.cartridge.capacityBytes) {
            return check(0xd_00_02, END_OF_MEDIUM, length, 0);
        }
        tape.write(block);
        return written(tape, length);
    }

    private static Result writeFilemarks(Transport tape, long count, boolean immediate) {
        if (tape.cartridge.isProtected()) {
            return check(0x7_27_00);
        }
        for (long i = 0; i < count; i++) {
            tape.write(MemorySegment.NULL);
        }
        if (!immediate) {
            tape.flush();
        }
        return written(tape, 0);
    }

    private static Result written(Transport tape, int length) {
        return tape.isPastEarlyWarning() ? check(0x0_00_02, END_OF_MEDIUM, 0, length) : good(length);
    }

    private static Result spaceFilemarks(Transport tape, int count) {
        int at = tape.position;
        int left = Math.abs(count);
        while (left > 0 && at != (count > 0 ? tape.cartridge.size() : 0)) {
            if (tape.cartridge.objects.get(count > 0 ? at++ : --at).isFilemark()) {
                left--;
            }
        }
        tape.seek(at);
        return left == 0 ? good(0) : count > 0 ? end(tape, left) : check(0x0_00_04, END_OF_MEDIUM, left, 0);
    }

    private static Result spaceToEnd(Transport tape) {
        tape.seek(tape.cartridge.size());
        return tape.cartridge.endIsMarked ? good(0) : end(tape, 0);
    }

    private static Result locate(Transport tape, long to) {
        tape.seek((int) Math.min(to, tape.cartridge.size()));
        return tape.position == to ? good(0) : end(tape, 0);
    }

    /**
     * Returns the answer at the end of the data. A tape that was never written does not count as lacking its
     * end-of-data mark.
     */
    private static Result end(Transport tape, int residue) {
        boolean marked = tape.cartridge.endIsMarked || tape.cartridge.size() == 0;
        return check(marked ? END_OF_DATA : END_NOT_FOUND, 0, residue, 0);
    }

    private static Result readPosition(Transport tape, int form, MemorySegment data) {
        byte flags = (byte) ((tape.position == 0 ? 0x80 : 0) | (tape.isPastEarlyWarning() ? 0x40 : 0));
        return switch (form) {
            case 0 ->
                Replies.data(
                        ByteBuffer.allocate(20)
                                .put(0, flags)
                                .putInt(4, tape.position)
                                .putInt(8, tape.position),
                        data);
            case 6 ->
                Replies.data(
                        ByteBuffer.allocate(32)
                                .put(0, flags)
                                .putLong(8, tape.position)
                                .putLong(16, tape.cartridge.fileAt(tape.position)),
                        data);
            default -> check(INVALID_FIELD);
        };
    }
}
