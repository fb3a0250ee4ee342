package org.scoutfs.tape.scsi;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;

/** One SCSI logical unit, such as a drive or a changer. Not thread-safe. */
public interface ScsiDevice extends Closeable {
    /** Which way the data of a command goes. */
    enum Direction {
        NONE,
        FROM_DEVICE,
        TO_DEVICE
    }

    /**
     * What the device answered.
     *
     * @param status the status byte
     * @param sense the sense data as the device sent it; empty if it sent none
     * @param transferredBytes the number of bytes transferred; the requested length if the adapter does not count them
     */
    record Result(int status, byte[] sense, int transferredBytes) {
        public static final int GOOD = 0x00;
        public static final int CHECK_CONDITION = 0x02;
        public static final int BUSY = 0x08;
        public static final int RESERVATION_CONFLICT = 0x18;
        public static final int TASK_SET_FULL = 0x28;
    }

    /** Returns the device's name for messages, such as {@code /dev/sg3}. */
    String name();

    /** Returns the maximum number of bytes that one command can transfer. */
    int maxTransferBytes();

    /**
     * Sends one command, once, and waits for its end. An interrupt does not end the wait.
     *
     * @param data on the heap or native; empty with {@link Direction#NONE}
     * @throws IOException if no answer came: the command may have been executed, wholly or in part
     */
    Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException;
}
