package org.scoutfs.tape.device;

import java.time.Duration;

/**
 * The SCSI commands that are sent to drives and changers, with their timeouts.
 *
 * <p>A timeout makes the kernel reset the device, so each timeout is longer than the longest error recovery that IBM's
 * LTFS allows an LTO-9 drive. The first load of an LTO-9 cartridge calibrates it for up to two hours, and a library may
 * answer a move only after that.
 */
enum Command {
    TEST_UNIT_READY(0x00, 6, 5),
    REWIND(0x01, 6, 40),
    FORMAT_MEDIUM(0x04, 6, 240),
    READ_BLOCK_LIMITS(0x05, 6, 2),
    READ(0x08, 6, 45),
    WRITE(0x0a, 6, 30),
    WRITE_FILEMARKS(0x10, 6, 35),
    SPACE(0x11, 6, 240),
    INQUIRY(0x12, 6, 1),
    MODE_SELECT(0x15, 6, 5),
    MODE_SENSE(0x1a, 6, 2),
    LOAD_UNLOAD(0x1b, 6, 150),
    LOCATE_10(0x2b, 10, 240),
    READ_POSITION(0x34, 10, 2),
    LOG_SENSE(0x4d, 10, 2),
    PERSISTENT_RESERVE_OUT(0x5f, 10, 1),
    LOCATE_16(0x92, 16, 240),
    MOVE_MEDIUM(0xa5, 12, 150),
    READ_ELEMENT_STATUS(0xb8, 12, 30);

    private final int opcode;
    private final int cdbBytes;
    final Duration timeout;

    Command(int opcode, int cdbBytes, int timeoutMinutes) {
        this.opcode = opcode;
        this.cdbBytes = cdbBytes;
        this.timeout = Duration.ofMinutes(timeoutMinutes);
    }

    /** Returns a command descriptor block with this opcode and all other fields 0. */
    Cdb cdb() {
        return new Cdb(this, new byte[cdbBytes]).with(0, 1, opcode);
    }

    @Override
    public String toString() {
        return name().replace('_', ' ');
    }

    /** A command descriptor block. */
    record Cdb(Command command, byte[] bytes) {
        /** Sets a big-endian field. */
        Cdb with(int offset, int lengthBytes, long value) {
            for (int i = 0; i < lengthBytes; i++) {
                bytes[offset + i] = (byte) (value >> 8 * (lengthBytes - 1 - i));
            }
            return this;
        }
    }
}
