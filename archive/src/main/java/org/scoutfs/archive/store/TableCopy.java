package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;

/**
 * What is known of a pack or an object without reading it: {@code tables/NAME}, which is never cold. A line
 * {@code scoutfs-table 1 BYTES CHECKSUM}, then the index or the table with which the object ends. Objects of earlier
 * releases have none.
 *
 * @param bytes of the object
 * @param checksum the server's; empty if it has none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record TableCopy(long bytes, String checksum, byte[] table) {
    private static final Pattern LINE = Pattern.compile("scoutfs-table 1 (\\d{1,18}) (\\S*)\n");
    private static final int MAX_LINE_BYTES = 512;

    /** Whether an object of its own has one. Once it is cold, a small one too is compared by the server's checksum. */
    static boolean isKept(long fileBytes, String checksum) {
        return fileBytes > PackWriter.FILE_BYTES || !checksum.isEmpty();
    }

    void write(ObjectStorage storage, String object) throws IOException {
        byte[] line = ("scoutfs-table 1 " + bytes + " " + checksum + "\n").getBytes(US_ASCII);
        storage.put(
                ObjectStorage.TABLES + object,
                ByteBuffer.allocate(line.length + table.length)
                        .put(line)
                        .put(table)
                        .array());
    }

    /** Null if there is none that can be read. */
    static @Nullable TableCopy read(ObjectStorage storage, String object) throws IOException {
        byte[] all;
        try {
            all = storage.get(ObjectStorage.TABLES + object);
        } catch (NoSuchFileException | ColdObjectException e) {
            return null;
        }
        Matcher line = LINE.matcher(new String(all, 0, Math.min(all.length, MAX_LINE_BYTES), US_ASCII));
        return line.lookingAt()
                ? new TableCopy(
                        Long.parseLong(line.group(1)), line.group(2), Arrays.copyOfRange(all, line.end(), all.length))
                : null;
    }

    boolean isTableOf(ObjectName name) {
        return Digests.hex(Digests.sha256().digest(table)).equals(name.digest());
    }

    /** Whether an object is still what was written. */
    boolean describes(ObjectStorage.Info object) {
        return object.bytes() == bytes && (checksum.isEmpty() || checksum.equals(object.checksum()));
    }
}
