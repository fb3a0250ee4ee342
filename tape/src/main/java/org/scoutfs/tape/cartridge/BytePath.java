package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * A path relative to the root of a volume, which may contain any bytes.
 *
 * @param latin1 the path, with one character for each byte
 */
public record BytePath(String latin1) {
    /**
     * The maximum length of a path, which limits the size of a tar file's index. It is a thousand times what a system
     * call accepts.
     */
    static final int MAX_BYTES = 4 << 20;

    public BytePath {
        if (latin1.length() > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a path of " + latin1.length() + " bytes is too long; the limit is " + MAX_BYTES);
        }
        for (int i = 0; i < latin1.length(); i++) {
            if (latin1.charAt(i) > 0xff) {
                throw new IllegalArgumentException("a path must have one character for each byte: use BytePath.of");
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

    /** Returns the path in printable ASCII, with {@code %XX} for other bytes. */
    @Override
    public String toString() {
        return Line.escape(latin1);
    }
}
