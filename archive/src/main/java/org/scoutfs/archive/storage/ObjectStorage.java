package org.scoutfs.archive.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.transfer.StoreLink;

/**
 * Keeps objects: bytes under a name. All threads, and any number of processes on any hosts.
 *
 * <ul>
 *   <li>An object is there whole, or not at all; once a call that writes it has returned, no loss of power takes it
 *       away.
 *   <li>Names are paths without an empty step, {@code a/b/c}, of letters, digits and {@code . - _ =}.
 *   <li>An {@link IOException} says that the storage does not work now, and in words for an administrator what to do.
 *       The same call may succeed later.
 *   <li>{@link java.nio.file.NoSuchFileException}: it works, and there is no such object. {@link ColdObjectException}:
 *       it has to be restored first.
 * </ul>
 */
public interface ObjectStorage extends AutoCloseable {
    /** Folders of the objects with contents of files. Only these get a cold class; all others are control data. */
    List<String> CONTENTS = List.of("packs/", "objects/");

    /** Folder of the copies of checksum tables and pack indexes. */
    String TABLES = "tables/";

    /** Whether an object is in one of the folders {@link #CONTENTS}. */
    static boolean isContents(String name) {
        return CONTENTS.stream().anyMatch(name::startsWith);
    }

    /**
     * What is known of an object without reading it.
     *
     * @param modifiedSeconds by the clock of the storage
     * @param cold from {@link ObjectStorage#info}: it cannot be read now. In a listing: its class needs restores
     * @param checksum of the server, as {@link Upload#checksum} gave it; empty if there is none
     */
    record Info(String name, long bytes, long modifiedSeconds, boolean cold, String checksum) {
        public Info(String name, long bytes, long modifiedSeconds) {
            this(name, bytes, modifiedSeconds, false, "");
        }
    }

    /** Receives objects. */
    @FunctionalInterface
    interface Visitor {
        /** @return whether to go on */
        boolean visit(Info object) throws IOException;
    }

    /** Writes one object from its beginning to its end. One thread. */
    interface Upload extends AutoCloseable {
        /** Adds all that remains in the buffer. */
        void write(ByteBuffer bytes) throws IOException;

        /** Makes the object durable and visible; it replaces one of the same name. */
        void finish() throws IOException;

        /** After {@link #finish}: the server's checksum of the object, one word; empty if it has none. */
        default String checksum() {
            return "";
        }

        /** Without {@link #finish} no object is left. */
        @Override
        void close() throws IOException;
    }

    /** A name that this process alone has. */
    interface Held extends AutoCloseable {
        /**
         * Whether it still does: others may have taken a process for dead that could not reach the storage for long.
         */
        boolean isHeld();

        @Override
        void close() throws IOException;
    }

    /** Returns the place as it was opened, with the options that stood in it. A directory is an absolute path. */
    String location();

    /** Where objects are files of the same names; null if they are none. */
    default @Nullable Path directory() {
        return null;
    }

    /** Whether requests cost money and time, so that callers should make few. */
    default boolean isRemote() {
        return directory() == null;
    }

    /**
     * Begins an object. If a process was killed while it wrote the same contents to the same name, the storage may take
     * up what that has sent.
     *
     * @param expectedBytes about how long it will be; not less
     */
    Upload create(String name, long expectedBytes) throws IOException;

    /**
     * As the other. A storage that sends an object in several requests keeps these in flight on the link. A directory
     * has no need to, since the kernel writes behind.
     */
    default Upload create(String name, long expectedBytes, StoreLink link) throws IOException {
        return create(name, expectedBytes);
    }

    /** Writes a small object as a whole; a reader sees the old or the new one. */
    void put(String name, byte[] contents) throws IOException;

    /** Reads a small object as a whole. */
    byte[] get(String name) throws IOException;

    /**
     * Reads as many bytes as the buffer has room for.
     *
     * @throws java.io.EOFException if the object ends before
     */
    void read(String name, long position, ByteBuffer to) throws IOException;

    /**
     * Orders the restore of a cold object, unless one is under way. No read of {@link #CONTENTS} or {@link #TABLES}
     * does: a restore takes hours and is billed.
     *
     * @throws ObjectException if the server refuses to restore this object
     */
    default void orderRestore(String name) throws IOException {}

    /**
     * Called before the last other copy of an object's contents is given up: makes it durable where finishing it has
     * not, and lets the next read come from the medium and not from a cache of this host.
     *
     * @throws RejectedObjectException if this storage cannot promise that; the message says what to use instead
     */
    default void makeDurable(String name) throws IOException {}

    /** Why {@link #delete} frees no space here, and what does, as a phrase; empty if it frees space. */
    default String keepsDeleted() throws IOException {
        return "";
    }

    /** Null if there is no such object. */
    @Nullable
    Info info(String name) throws IOException;

    /**
     * Objects whose names begin with a prefix, in the order of the bytes of their names.
     *
     * @param prefix ends with a slash, or is empty
     */
    void forEach(String prefix, Visitor visitor) throws IOException;

    /** Removes objects; those that are not there count as removed. */
    void delete(Collection<String> names) throws IOException;

    /** Objects that have to be restored before they can be read, and were ordered; those of this process. */
    default List<ColdObjectException> awaited() {
        return List.of();
    }

    /**
     * Becomes the only process that has a name, until it closes or ends. Advice, not a guard: some storages cannot tell
     * a dead process from one that is cut off.
     *
     * @return null if another one has it
     */
    @Nullable
    Held tryLock(String name) throws IOException;

    /** Whether some process has a name. */
    boolean isLocked(String name) throws IOException;

    /**
     * Removes what processes that were killed had begun to write. What running processes write stays. Only the agent
     * with the lock of the store calls this.
     *
     * @return bytes that were freed
     */
    long removeLeftovers() throws IOException;

    /** Whether it is known to have no room left. */
    default boolean isFull() throws IOException {
        return false;
    }

    @Override
    void close();
}
