package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A path from the root of a volume, of any bytes.
 *
 * @param latin1 a character for each byte
 */
public record BytePath(String latin1) {
    /** Bounds the index of an archive. A thousand times what a system call takes. */
    static final int MAX_BYTES = 4 << 20;

    public BytePath {
        if (latin1.length() > MAX_BYTES) {
            throw new IllegalArgumentException("a path of " + latin1.length() + " bytes; the limit is " + MAX_BYTES);
        }
        for (int i = 0; i < latin1.length(); i++) {
            if (latin1.charAt(i) > 0xff) {
                throw new IllegalArgumentException("a path is given as bytes: use BytePath.of");
            }
        }
    }

    public static BytePath of(byte[] bytes) {
        return new BytePath(new String(bytes, ISO_8859_1));
    }

    public static BytePath of(String text) {
        return of(text.getBytes(UTF_8));
    }

    public byte[] bytes() {
        return latin1.getBytes(ISO_8859_1);
    }

    /** Printable ASCII, with {@code %XX} for other bytes. */
    @Override
    public String toString() {
        return Line.escape(latin1);
    }
}
