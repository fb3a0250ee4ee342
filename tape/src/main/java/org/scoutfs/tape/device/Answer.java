package org.scoutfs.tape.device;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.scoutfs.tape.device.TapeException.Kind;

/**
 * Data from a device, of which no length is trusted.
 *
 * @param where device and command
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

    /** Big-endian, and not negative. */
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

    /** Without padding, and with {@code ?} for what is not printable ASCII. */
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
