package org.scoutfs.tape.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.tape.scsi.ScsiDevice.Result;

/**
 * Builds the answers that simulated drives and changers have in common. A sense code is written as {@code 0xK_AA_QQ}:
 * key, code, qualifier.
 */
final class Replies {
    static final int FILEMARK = 0x80;
    static final int END_OF_MEDIUM = 0x40;
    static final int WRONG_LENGTH = 0x20;

    static final int UNKNOWN_COMMAND = 0x5_20_00;
    static final int INVALID_FIELD = 0x5_24_00;
    static final int WAS_RESET = 0x6_29_00;
    static final int MEDIUM_CHANGED = 0x6_28_00;

    private Replies() {}

    static Result good(int transferredBytes) {
        return new Result(Result.GOOD, new byte[0], transferredBytes);
    }

    static Result check(int sense) {
        Result result = check(sense, 0, 0, 0);
        result.sense()[0] &= 0x7f;
        return result;
    }

    static Result check(int sense, int flags, int residue, int transferredBytes) {
        ByteBuffer bytes = ByteBuffer.allocate(18);
        bytes.put(0, (byte) 0xf0).put(2, (byte) (flags | sense >> 16)).putInt(3, residue);
        bytes.put(7, (byte) 10).putShort(12, (short) sense);
        return new Result(Result.CHECK_CONDITION, bytes.array(), transferredBytes);
    }

    static Result deferred(int sense) {
        Result result = check(sense);
        result.sense()[0] |= 1;
        return result;
    }

    static Result data(ByteBuffer answer, MemorySegment into) {
        int length = (int) Math.min(answer.capacity(), into.byteSize());
        MemorySegment.copy(MemorySegment.ofBuffer(answer.clear()), 0, into, 0, length);
        return good(length);
    }

    static Result inquiry(byte[] cdb, MemorySegment into, int type, String product, String serial) {
        if ((cdb[1] & 1) == 0) {
            ByteBuffer standard = ByteBuffer.allocate(36);
            standard.put(new byte[] {(byte) type, (byte) 0x80, 6, 2, 31, 0, 0, 0});
            return data(
                    standard.put(padded("SCOUTFS", 8)).put(padded(product, 16)).put(padded("1", 4)), into);
        }
        if (cdb[2] != (byte) 0x80) {
            return check(INVALID_FIELD);
        }
        ByteBuffer page = ByteBuffer.allocate(4 + serial.length());
        page.put((byte) type).put(cdb[2]).putShort((short) serial.length());
        return data(page.put(serial.getBytes(US_ASCII)), into);
    }

    static byte[] padded(String text, int length) {
        return (text + " ".repeat(length - text.length())).getBytes(US_ASCII);
    }

    static long field(byte[] cdb, int offset, int length) {
        long value = 0;
        for (int i = offset; i < offset + length; i++) {
            value = value << 8 | (cdb[i] & 0xff);
        }
        return value;
    }

    /** Lets simulated time pass. Like a real command in flight, the wait is not ended by an interrupt. */
    static void passTime(HostClock clock, long nanos) {
        long end = clock.nanoTime() + nanos;
        if (nanos > 0) {
            Uninterruptibly.await(() -> clock.sleep(end - clock.nanoTime()));
        }
    }
}
