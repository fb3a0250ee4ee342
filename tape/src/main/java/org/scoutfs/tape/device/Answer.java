package org.scoutfs.tape.device;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.scoutfs.tape.device.TapeException.Kind;

/**
 * The data that a device has returned. Every access is checked, because lengths from a device are not trusted.
 *
 * @param where the device and the command, for error messages
 */
record Answer(String where, byte[] bytes) {
    int length() {
        return bytes.length;
    }

    int u8(int offset) throws TapeException {
        return (int) number(offset, 1);
    }

    int u16(int offset) throws TapeException {
        return (int) number(offset, 2);
    }

    int u24(int offset) throws TapeException {
        return (int) number(offset, 3);
    }

    /** Returns an unsigned big-endian number. Throws if it does not fit into a positive long. */
    long number(int offset, int lengthBytes) throws TapeException {
        require(offset + lengthBytes);
        long value = 0;
        for (int i = 0; i < lengthBytes; i++) {
            if (value >> 55 != 0) {
                throw malformed("the number at byte " + offset + " is too large");
            }
            value = value << 8 | bytes[offset + i] & 0xff;
        }
        return value;
    }

    /** Returns a text field without its padding, with {@code ?} for bytes that are not printable ASCII. */
    String text(int offset, int lengthBytes) throws TapeException {
        byte[] text = part(offset, lengthBytes).bytes;
        for (int i = 0; i < text.length; i++) {
            if (text[i] < ' ' || text[i] > '~') {
                text[i] = (byte) (text[i] == 0 ? ' ' : '?');
            }
        }
        return new String(text, StandardCharsets.US_ASCII).strip();
    }

    Answer part(int offset, int lengthBytes) throws TapeException {
        require(offset + lengthBytes);
        return new Answer(where, Arrays.copyOfRange(bytes, offset, offset + lengthBytes));
    }

    TapeException malformed(String detail) {
        return new TapeException(Kind.BAD_ANSWER, where, detail);
    }

    private void require(int lengthBytes) throws TapeException {
        if (lengthBytes > bytes.length) {
            throw malformed(bytes.length + " bytes where " + lengthBytes + " are needed");
        }
    }
}
