package org.scoutfs.tape.scsi;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_CHAR;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import org.scoutfs.tape.scsi.ScsiDevice.Direction;
import org.scoutfs.tape.scsi.ScsiDevice.Result;

/**
 * One request to Linux's sg driver and its outcome ({@code struct sg_io_hdr}), followed by room for command and sense.
 *
 * <pre>
 *  0 'S'      4 direction     8 command length   9 room for sense   12 data length    16 data    24 command   32 sense
 * 40 timeout in ms   64 status   67 sense length   68 host status   70 driver status  72 residual
 * </pre>
 */
final class SgHeader {
    static final int BYTES = 88;

    private static final int CDB_BYTES = 16;
    private static final int SENSE_BYTES = 96;
    private static final int DRIVER_SENSE = 0x08;

    final MemorySegment memory = Arena.ofAuto().allocate(BYTES + CDB_BYTES + SENSE_BYTES, 8);
    private final MemorySegment command = memory.asSlice(BYTES, CDB_BYTES);
    private final MemorySegment sense = memory.asSlice(BYTES + CDB_BYTES);

    /**
     * Fills in the request for a command.
     *
     * @param data must be native memory
     */
    void prepare(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) {
        memory.fill((byte) 0);
        command.copyFrom(MemorySegment.ofArray(cdb));
        memory.set(JAVA_INT, 0, 'S');
        memory.set(
                JAVA_INT,
                4,
                switch (direction) {
                    case NONE -> -1;
                    case TO_DEVICE -> -2;
                    case FROM_DEVICE -> -3;
                });
        memory.set(JAVA_BYTE, 8, (byte) cdb.length);
        memory.set(JAVA_BYTE, 9, (byte) SENSE_BYTES);
        memory.set(JAVA_INT, 12, Math.toIntExact(data.byteSize()));
        memory.set(JAVA_LONG, 16, data.address());
        memory.set(JAVA_LONG, 24, command.address());
        memory.set(JAVA_LONG, 32, sense.address());
        memory.set(JAVA_INT, 40, Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE));
    }

    /**
     * Returns the outcome of the command.
     *
     * @throws IOException if the adapter or the driver has failed; the status is then meaningless
     */
    Result result() throws IOException {
        int status = memory.get(JAVA_BYTE, 64) & 0xff;
        int senseBytes = Math.min(SENSE_BYTES, memory.get(JAVA_BYTE, 67) & 0xff);
        int host = memory.get(JAVA_CHAR, 68);
        int driver = memory.get(JAVA_CHAR, 70) & 0x0f;
        // These host statuses are no failure of the adapter: older kernels repeat in them what the device's own status
        // or sense says.
        boolean fromDevice = host >= 0x10 && host <= 0x13 && status != Result.GOOD;
        if (host != 0 && !fromDevice) {
            throw new IOException(hostFailure(host) + ", host status 0x%02x".formatted(host));
        }
        if (driver != 0 && driver != DRIVER_SENSE) {
            throw new IOException("driver status 0x%02x".formatted(driver));
        }
        int length = memory.get(JAVA_INT, 12);
        int residual = memory.get(JAVA_INT, 72);
        if (status == Result.GOOD && senseBytes > 0) {
            status = Result.CHECK_CONDITION;
        }
        if (status == Result.GOOD && (residual < 0 || residual > length)) {
            throw new IOException("the adapter reports a residual of " + residual + " of " + length + " bytes");
        }
        return new Result(
                status, sense.asSlice(0, senseBytes).toArray(JAVA_BYTE), length - Math.clamp(residual, 0, length));
    }

    private static String hostFailure(int host) {
        return switch (host) {
            case 0x01, 0x04 -> "no connection";
            case 0x03 -> "timed out";
            case 0x05 -> "aborted";
            case 0x08 -> "reset";
            case 0x0e, 0x0f -> "transport disrupted";
            default -> "adapter error";
        };
    }
}
