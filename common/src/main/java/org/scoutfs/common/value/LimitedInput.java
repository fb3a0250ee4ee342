package org.scoutfs.common.value;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.libc.NameText;

/**
 * Reads a file that a user has named, or standard input, up to a limit. Without one, a slip such as {@code /dev/zero}
 * or the name of a disk image would fill the heap.
 */
public final class LimitedInput {
    /** The limit for files of configuration, keys and certificates. */
    public static final int SETTINGS_BYTES = 4 << 20;

    private LimitedInput() {}

    /** The input is longer than its limit. The message names both, and says what to do. */
    public static final class TooLongException extends IOException {
        private static final long serialVersionUID = 1L;

        public TooLongException(String name, long maxBytes) {
            super(name + " has more than the limit of " + text(maxBytes)
                    + ": check that it is the right input, or shorten it");
        }

        private static String text(long bytes) {
            return bytes % (1 << 20) == 0 ? (bytes >> 20) + " MiB" : (bytes >> 10) + " KiB";
        }
    }

    public static byte[] read(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, NameText.of(file), maxBytes);
        }
    }

    /** @param name of the input in the message, such as "standard input" */
    public static byte[] read(InputStream in, String name, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new TooLongException(name, maxBytes);
        }
        return bytes;
    }
}
