package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/**
 * The object {@code tables/NAME}, which describes a pack or another object so that it need not be read, and is never
 * cold. It has a line {@code scoutfs-table 1 BYTES CHECKSUM}, then the index or table with which the described object
 * ends. An object may lack this copy.
 *
 * @param bytes the length of the described object
 * @param checksum the server's checksum of that object; empty if the server has none
 */
@SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
record TableCopy(long bytes, String checksum, byte[] table) {
    private static final Pattern LINE = Pattern.compile("scoutfs-table 1 (\\d{1,18}) (\\S*)\n");
    private static final int MAX_LINE_BYTES = 512;

    /**
     * Whether an object outside a pack gets a separate copy of its checksum table. A large one always does. A small one
     * does if the server has a checksum, which is compared once the object is cold.
     */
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

    /** Reads the copy of an object's table. Returns null if it is missing, cold or malformed. */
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

    /**
     * Compares an object that cannot be read with the length and the server's checksum with which it was written.
     *
     * @throws DamagedObjectException if it has another length
     * @throws RewrittenObjectException if it has another checksum
     */
    static void compare(ObjectStorage storage, ObjectStorage.Info object) throws IOException {
        TableCopy written = read(storage, object.name());
        String where = Storages.where(storage.location(), object.name());
        if (written != null && written.bytes != object.bytes()) {
            throw new DamagedObjectException(
                    "object " + where + " has " + object.bytes() + " bytes, and was written with " + written.bytes);
        }
        if (written != null && !written.describes(object)) {
            throw new RewrittenObjectException(where, object.checksum(), written.checksum);
        }
    }

    /**
     * Returns the metadata of an object with its length. If the server hides that, its checksum must vouch for the
     * length with which the object was written.
     */
    static ObjectStorage.Info withLength(ObjectStorage storage, ObjectStorage.Info object) throws IOException {
        if (object.hasLength()) {
            return object;
        }
        TableCopy written = read(storage, object.name());
        if (written == null || written.checksum.isEmpty() || !written.checksum.equals(object.checksum())) {
            throw new RewrittenObjectException(Storages.where(storage.location(), object.name()));
        }
        return new ObjectStorage.Info(object.name(), written.bytes, object.modifiedSeconds(), true, object.checksum());
    }

    boolean isTableOf(ObjectName name) {
        return Digests.hex(Digests.sha256().digest(table)).equals(name.digest());
    }

    /** Whether an object still has the length and the server's checksum with which it was written. */
    boolean describes(ObjectStorage.Info object) {
        return object.bytes() == bytes && (checksum.isEmpty() || checksum.equals(object.checksum()));
    }
}
