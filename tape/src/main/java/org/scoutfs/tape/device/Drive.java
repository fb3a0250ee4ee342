package org.scoutfs.tape.device;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.Command.Cdb;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.device.Unit.Done;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.scsi.ScsiDevice.Direction;
import org.scoutfs.tape.scsi.Sense;

/**
 * A tape drive, used with blocks of variable length in the first partition.
 *
 * <p>Begin with {@link #awaitReady} or {@link #load}, then {@link #useVariableBlocks}, then {@link #rewind}.
 *
 * <p>A drive that was reset is at the beginning of the tape, and a write there destroys all data. So at first, and
 * after any failure that may have moved the tape or lost buffered data, reading, writing and relative moves fail with
 * {@link Kind#POSITION_LOST} until {@link #rewind}, {@link #locate}, {@link #spaceToEnd} or {@link #load} has
 * succeeded. After such a failure the caller must also check that the cartridge is still the same.
 */
public final class Drive implements Closeable {
    /** What {@link #read} returns at a filemark. */
    public static final int FILEMARK = 0;

    /** The value of {@link Position#file} if the drive does not count files. */
    public static final long UNKNOWN = -1;

    /** How a write succeeded. */
    public enum Written {
        OK,
        /** The data is written, but the cartridge is nearly full, so the caller should finish soon. */
        EARLY_WARNING
    }

    /**
     * The allowed block sizes.
     *
     * @param maxBytes the lesser of what drive and adapter allow
     */
    public record BlockLimits(int minBytes, int maxBytes) {}

    /**
     * Where the next block would be read or written.
     *
     * @param block how many blocks and filemarks come before
     * @param file how many filemarks come before, or {@link #UNKNOWN}
     */
    public record Position(long block, long file) {}

    /** The capacity of the loaded cartridge, without compression. */
    public record Capacity(long remainingBytes, long totalBytes) {}

    private static final int MAX_BLOCK_BYTES = 0xff_ffff;
    private static final int MAX_SPACE_COUNT = 0x7f_ffff;
    private static final int SPACE_FILEMARKS = 1;
    private static final int SPACE_END_OF_DATA = 3;
    private static final int MODE_BYTES = 12;
    private static final int PARTITION_PAGE = 0x11;
    private static final int PAGE_BYTES = 252;

    private final Unit unit;
    private boolean positioned;
    /** Whether the drive has accepted writes that may be only in its buffer, and not yet on the tape. */
    private boolean buffered;

    /** Sends no command. Closing the drive closes the device. */
    public Drive(ScsiDevice device, HostClock clock) {
        this.unit = new Unit(device, clock, this::failed);
    }

    public String name() {
        return unit.device.name();
    }

    public Identity identity() throws IOException {
        return Identity.of(unit);
    }

    /** Waits like {@link #awaitReady(Duration)}, but fails at once if the drive is empty. */
    public void awaitReady() throws IOException {
        awaitReady(Duration.ZERO);
    }

    /**
     * Waits while the drive loads or calibrates a cartridge. Afterwards the position is unknown and the cartridge may
     * be a different one, because resets and cartridge changes are reported only if they may have lost writes.
     *
     * @param forCartridge how long the drive may report that it is empty, as it does for a moment after a move
     */
    public void awaitReady(Duration forCartridge) throws IOException {
        awaitReady(forCartridge, () -> false);
    }

    /**
     * Waits like {@link #awaitReady(Duration)}, and can be cancelled.
     *
     * @param cancel polled each second; true ends the wait with an InterruptedIOException
     */
    public void awaitReady(Duration forCartridge, BooleanSupplier cancel) throws IOException {
        long start = unit.clock.nanoTime();
        while (true) {
            try {
                checkReady();
                return;
            } catch (TapeException e) {
                Duration limit = e.kind() == Kind.NO_MEDIUM
                        ? forCartridge
                        : e.reaction() == Reaction.WAIT ? Command.LOAD_UNLOAD.timeout : Duration.ZERO;
                if (unit.clock.nanoTime() - start >= limit.toNanos()) {
                    throw e;
                }
                unit.pause(cancel);
            }
        }
    }

    /** Throws unless the drive is ready now. Like {@link #awaitReady()}, but does not wait. */
    public void checkReady() throws IOException {
        runPastAttentions(Command.TEST_UNIT_READY.cdb());
    }

    /** Threads the cartridge that is in the drive, waits like {@link #awaitReady()}, and rewinds. */
    public void load() throws IOException {
        try {
            runPastAttentions(Command.LOAD_UNLOAD.cdb().with(4, 1, 1));
        } catch (TapeException e) {
            if (e.reaction() != Reaction.WAIT) {
                throw e;
            }
        }
        awaitReady();
        rewind();
    }

    /** Writes what is buffered, rewinds and ejects. */
    public void unload() throws IOException {
        runPastAttentions(Command.LOAD_UNLOAD.cdb());
        buffered = false;
    }

    public BlockLimits blockLimits() throws IOException {
        Answer limits = unit.query(Command.READ_BLOCK_LIMITS.cdb(), 6);
        int max = limits.u24(1) == 0 ? MAX_BLOCK_BYTES : limits.u24(1);
        if (limits.u16(4) > max) {
            throw limits.malformed("blocks of at least " + limits.u16(4) + " and at most " + max + " bytes");
        }
        return new BlockLimits(Math.max(1, limits.u16(4)), Math.min(max, unit.device.maxTransferBytes()));
    }

    /**
     * Selects blocks of variable length and buffered writes, unless both are already set. A reset may undo these
     * settings.
     */
    public void useVariableBlocks() throws IOException {
        Answer mode = mode();
        boolean described = mode.u8(3) >= 8;
        if (described && mode.u24(9) == 0 && (mode.u8(2) & 0x70) != 0) {
            return;
        }
        byte[] wanted = new byte[MODE_BYTES];
        wanted[2] = 0x10; // buffered
        wanted[3] = 8; // one block descriptor, whose block length is 0
        wanted[4] = (byte) (described ? mode.u8(4) : 0); // keeps the density
        unit.run(
                Command.MODE_SELECT.cdb().with(1, 1, 0x10).with(4, 1, MODE_BYTES),
                Direction.TO_DEVICE,
                MemorySegment.ofArray(wanted));
    }

    public boolean isWriteProtected() throws IOException {
        return (mode().u8(2) & 0x80) != 0;
    }

    /**
     * Returns whether the cartridge has several partitions, as an LTFS cartridge does. The first partition is then
     * small.
     */
    public boolean isPartitioned() throws IOException {
        Optional<Answer> mode = unit.queryIfSupported(
                Command.MODE_SENSE.cdb().with(2, 1, PARTITION_PAGE).with(4, 1, PAGE_BYTES), PAGE_BYTES);
        if (mode.isEmpty()) {
            return false;
        }
        Answer answer = mode.get();
        int page = 4 + answer.u8(3);
        return page + 4 <= Math.min(answer.length(), 1 + answer.u8(0))
                && (answer.u8(page) & 0x3f) == PARTITION_PAGE
                && answer.u8(page + 3) > 0;
    }

    /** Erases all data on the cartridge, and leaves it with one partition. */
    public void format() throws IOException {
        rewind();
        goTo(Command.FORMAT_MEDIUM.cdb());
    }

    /**
     * Writes one block, which is safely on tape only after {@link #writeFilemark} or {@link #flush}. Any data after
     * this position is lost.
     */
    public Written write(MemorySegment block) throws IOException {
        Done done = runAtPosition(Command.WRITE.cdb().with(2, 3, lengthOf(block)), Direction.TO_DEVICE, block);
        buffered = true;
        Written written = written(Command.WRITE, done.sense());
        // The byte count is checked only without sense data, because adapters disagree about it otherwise.
        if (written == Written.OK && done.transferredBytes() != block.byteSize()) {
            throw lost(Kind.BAD_ANSWER, Command.WRITE, done.transferredBytes() + " of " + block.byteSize() + " bytes");
        }
        return written;
    }

    /** Writes a filemark. On return, the filemark and all earlier data are on the tape. */
    public Written writeFilemark() throws IOException {
        return writeFilemarks(1, false);
    }

    /** Writes a filemark without stopping the tape. Like a block, it may stay in the drive's buffer. */
    public Written writeFilemarkImmediate() throws IOException {
        return writeFilemarks(1, true);
    }

    /** Flushes the drive's buffer. On return, everything that was written is on the tape. */
    public Written flush() throws IOException {
        return writeFilemarks(0, false);
    }

    /**
     * Reads the next block.
     *
     * @return its length, or {@link #FILEMARK}; the tape is then positioned after that filemark
     * @throws TapeException also for {@link Kind#END_OF_DATA} and {@link Kind#BLOCK_TOO_LONG}
     */
    public int read(MemorySegment buffer) throws IOException {
        int asked = lengthOf(buffer);
        Done done = runAtPosition(Command.READ.cdb().with(2, 3, asked), Direction.FROM_DEVICE, buffer);
        Sense sense = done.sense();
        if (sense.filemark()) {
            return FILEMARK;
        }
        long length = sense.wrongLength() ? asked - sense.residue() : asked;
        if (length > asked) {
            throw unit.failure(Kind.BLOCK_TOO_LONG, Command.READ, length + " bytes, expected at most " + asked);
        }
        // Unless it comes with a length or a recovered error, the end-of-medium flag means that nothing was read.
        boolean ended = sense.endOfMedium() && sense.key() == Sense.Key.NO_SENSE && !sense.wrongLength();
        if (ended || sense.wrongLength() != (sense.residue() != 0) || length <= 0 || done.transferredBytes() < length) {
            throw lost(
                    Kind.BAD_ANSWER,
                    Command.READ,
                    done.transferredBytes() + " of " + asked + " bytes, residue " + sense.residue());
        }
        return (int) length;
    }

    public void rewind() throws IOException {
        goTo(Command.REWIND.cdb());
    }

    /**
     * Moves over a number of filemarks, backwards if it is negative. The tape stops just after the last of them when
     * moving forwards, and just before it when moving backwards.
     *
     * @throws TapeException also for {@link Kind#END_OF_DATA} and {@link Kind#BEGINNING_OF_MEDIUM}
     */
    public void spaceFilemarks(long count) throws IOException {
        for (long left = count; left != 0; ) {
            int step = Math.clamp(left, -MAX_SPACE_COUNT, MAX_SPACE_COUNT);
            Cdb cdb = Command.SPACE.cdb().with(1, 1, SPACE_FILEMARKS).with(2, 3, step);
            Sense sense = runAtPosition(cdb, Direction.NONE, MemorySegment.NULL).sense();
            if (step < 0 && (sense.code() == 0x0004 || sense.endOfMedium() && sense.residue() != 0)) {
                throw unit.failure(Kind.BEGINNING_OF_MEDIUM, Command.SPACE, sense.toString());
            }
            if (sense.residue() != 0) {
                throw lost(Kind.FAILED, Command.SPACE, sense.residue() + " filemarks not passed, " + sense);
            }
            left -= step;
        }
    }

    /** Moves to the end of the recorded data. */
    public void spaceToEnd() throws IOException {
        goTo(Command.SPACE.cdb().with(1, 1, SPACE_END_OF_DATA));
    }

    /** Returns the current tape position, or nothing if the drive cannot report it. */
    public Optional<Position> position() throws IOException {
        Optional<Answer> longForm =
                unit.queryIfSupported(Command.READ_POSITION.cdb().with(1, 1, 6), 32);
        if (longForm.isPresent()) {
            Answer answer = longForm.get();
            requireFirstPartition(answer.number(4, 4));
            return (answer.u8(0) & 0x04) != 0
                    ? Optional.empty()
                    : Optional.of(new Position(
                            answer.number(8, 8), (answer.u8(0) & 0x08) != 0 ? UNKNOWN : answer.number(16, 8)));
        }
        Optional<Answer> shortForm = unit.queryIfSupported(Command.READ_POSITION.cdb(), 20);
        // Returns nothing if the drive reports no position, or one that is unknown or has overflowed.
        if (shortForm.isEmpty() || (shortForm.get().u8(0) & 0x06) != 0) {
            return Optional.empty();
        }
        requireFirstPartition(shortForm.get().u8(1));
        return Optional.of(new Position(shortForm.get().number(4, 4), UNKNOWN));
    }

    /**
     * Moves to a {@link Position#block}.
     *
     * @return false if the drive does not support that; the tape has then not moved
     * @throws TapeException also for {@link Kind#END_OF_DATA}
     */
    public boolean locate(long block) throws IOException {
        if (block < 0) {
            throw new IllegalArgumentException("negative block number " + block);
        }
        return goToIfSupported(Command.LOCATE_16.cdb().with(4, 8, block))
                || block <= 0xffff_ffffL
                        && goToIfSupported(Command.LOCATE_10.cdb().with(3, 4, block));
    }

    /** Returns the drive's estimate of the cartridge's capacity, or nothing if the drive gives none. */
    public Optional<Capacity> capacity() throws IOException {
        return LogPage.read(unit, LogPage.TAPE_CAPACITY).flatMap(mebibytes -> {
            long remaining = mebibytes.getOrDefault(1, -1L);
            long total = mebibytes.getOrDefault(3, 0L);
            return remaining < 0 || total == 0 || remaining > total || total > 0xffff_ffffL
                    ? Optional.empty()
                    : Optional.of(new Capacity(remaining << 20, total << 20));
        });
    }

    /**
     * Reads and thereby clears the TapeAlert flags that are set. Returns nothing if the drive does not support
     * TapeAlert.
     */
    public Optional<List<TapeAlert>> alerts() throws IOException {
        return TapeAlert.read(unit, Identity.Type.DRIVE);
    }

    /** How many commands succeeded only after the drive's own error recovery. */
    public long recoveredErrors() {
        return unit.recoveredErrors();
    }

    /** Closes the device without writing a filemark or moving the tape. */
    @Override
    public void close() throws IOException {
        unit.device.close();
    }

    /** Returns the mode parameter header and the block descriptor, without any mode page. */
    private Answer mode() throws IOException {
        return unit.query(Command.MODE_SENSE.cdb().with(4, 1, MODE_BYTES), MODE_BYTES);
    }

    private Written writeFilemarks(int count, boolean immediate) throws IOException {
        Cdb cdb = Command.WRITE_FILEMARKS.cdb().with(1, 1, immediate ? 1 : 0).with(2, 3, count);
        Sense sense = runAtPosition(cdb, Direction.NONE, MemorySegment.NULL).sense();
        buffered = immediate;
        return written(Command.WRITE_FILEMARKS, sense);
    }

    private Written written(Command command, Sense sense) throws TapeException {
        if (sense.residue() != 0 || sense.filemark() || sense.wrongLength()) {
            throw lost(sense.endOfMedium() ? Kind.END_OF_MEDIUM : Kind.FAILED, command, "not all written, " + sense);
        }
        return sense.endOfMedium() ? Written.EARLY_WARNING : Written.OK;
    }

    /** Runs a command whose effect depends on the tape position. Fails without sending it if that position is lost. */
    private Done runAtPosition(Cdb cdb, Direction direction, MemorySegment data) throws IOException {
        if (!positioned) {
            throw unit.failure(Kind.POSITION_LOST, cdb.command(), "not sent");
        }
        try {
            return unit.run(cdb, direction, data);
        } catch (TapeException e) {
            boolean writes = cdb.command() == Command.WRITE || cdb.command() == Command.WRITE_FILEMARKS;
            if (writes) {
                // After a failed write the position counts as lost. Otherwise a later filemark could confirm a file
                // that lacks a block.
                positioned = false;
            }
            throw e;
        }
    }

    /**
     * Runs a command that ends at a known tape position, wherever it begins. Drives write their buffer to tape first.
     */
    private void goTo(Cdb cdb) throws IOException {
        unit.run(cdb);
        positioned = true;
        buffered = false;
    }

    private boolean goToIfSupported(Cdb cdb) throws IOException {
        try {
            goTo(cdb);
            return true;
        } catch (TapeException e) {
            if (e.kind() != Kind.REFUSED) {
                throw e;
            }
            return false;
        }
    }

    private void runPastAttentions(Cdb cdb) throws IOException {
        positioned = false;
        for (int attentions = 0; ; attentions++) {
            boolean writesAtRisk = buffered;
            try {
                unit.run(cdb);
                return;
            } catch (TapeException e) {
                if (writesAtRisk && !buffered && e.reaction() == Reaction.WAIT) {
                    throw unit.failure(Kind.POSITION_LOST, cdb.command(), "not ready after writes");
                }
                if (!Unit.isAttention(e) || writesAtRisk || attentions == Unit.MAX_ATTENTIONS) {
                    throw e;
                }
            }
        }
    }

    private void requireFirstPartition(long partition) throws TapeException {
        if (partition != 0) {
            throw lost(Kind.WRONG_MEDIUM, Command.READ_POSITION, "the tape is in partition " + partition);
        }
    }

    private void failed(TapeException e) {
        if (e.kind() != Kind.REFUSED && e.kind() != Kind.END_OF_DATA) {
            positioned = false;
            // This exception reports the possible loss of the buffered writes to the caller.
            buffered = false;
        }
    }

    private TapeException lost(Kind kind, Command command, String detail) {
        TapeException e = unit.failure(kind, command, detail);
        failed(e);
        return e;
    }

    private int lengthOf(MemorySegment block) {
        int max = Math.min(MAX_BLOCK_BYTES, unit.device.maxTransferBytes());
        if (block.byteSize() < 1 || block.byteSize() > max) {
            throw new IllegalArgumentException(
                    name() + ": a block of " + block.byteSize() + " bytes; the adapter allows 1 to " + max);
        }
        return (int) block.byteSize();
    }
}
