package org.scoutfs.bulk;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.scoutfs.libc.NameText;

/** Texts in batches: a length u16 and the bytes. Little-endian. */
final class WireText {
    private WireText() {}

    static byte[] bytes(String text) {
        byte[] bytes = NameText.encode(text);
        if (bytes.length > 0xffff) {
            throw new IllegalArgumentException("a text of " + bytes.length + " bytes");
        }
        return bytes;
    }

    static void write(ByteArrayOutputStream out, String text) {
        byte[] bytes = bytes(text);
        out.write(bytes.length);
        out.write(bytes.length >>> Byte.SIZE);
        out.writeBytes(bytes);
    }

    static void writeNumber(ByteArrayOutputStream out, long number) {
        out.writeBytes(ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(number)
                .array());
    }

    static String read(ByteBuffer from) {
        int length = Short.toUnsignedInt(from.getShort());
        if (length == 0) {
            return "";
        }
        byte[] bytes = new byte[length];
        from.get(bytes);
        return NameText.decode(bytes);
    }
}
