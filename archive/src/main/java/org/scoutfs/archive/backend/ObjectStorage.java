package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores objects: bytes under a name. Thread-safe, and any number of processes on any hosts may share a storage.
 *
 * <ul>
 *   <li>An object exists completely or not at all. Once the call that writes it has returned, it survives a power loss.
 *   <li>Names are paths such as {@code a/b/c}, without empty components, made of letters, digits and {@code . - _ =}.
 *   <li>An {@link IOException} means that the storage does not work now. Its message tells an administrator what to do.
 *       The same call may succeed later.
 *   <li>{@link java.nio.file.NoSuchFileException} means that the storage works but has no such object.
 *       {@link ColdObjectException} means that the object has to be restored first.
 * </ul>
 */
public interface ObjectStorage extends AutoCloseable {
    /**
     * The folders of the objects that hold file contents. Only these may get a cold storage class; all other objects
     * are control data.
     */
    List<String> CONTENTS = List.of("packs/", "objects/");

    /** The folder for the copies of checksum tables and pack indexes. */
    String TABLES = "tables/";

    /** The start of the names of the test objects of {@link #isPublic}. */
    String PUBLIC_PROBE = "tmp/public-";

    /** Whether an object holds file contents: it is in one of the folders {@link #CONTENTS}. */
    static boolean isContents(String name) {
        return CONTENTS.stream().anyMatch(name::startsWith);
    }

    /**
     * The metadata of an object, which is known without reading it.
     *
     * @param modifiedSeconds when it was written, by the clock of the storage
     * @param cold from {@link ObjectStorage#info}: whether the object cannot be read now. In a listing: whether its
     *     storage class needs a restore before reading. If it is false, a read may still be refused as cold.
     * @param checksum the server's checksum, as {@link Upload#checksum} returned it; empty if there is none
     */
    record Info(String name, long bytes, long modifiedSeconds, boolean cold, String checksum) {
        public Info(String name, long bytes, long modifiedSeconds) {
            this(name, bytes, modifiedSeconds, false, "");
        }

        /** Whether {@link #bytes} is known. Ceph shows the length 0 for each object in a cloud tier. */
        public boolean hasLength() {
            return bytes > 0 || !cold;
        }
    }

    /** Receives the objects of a listing. */
    @FunctionalInterface
    interface Visitor {
        /**
         * Is called for each object.
         *
         * @return whether to continue the listing
         */
        boolean visit(Info object) throws IOException;
    }

    /** Writes one object from its beginning to its end. Not thread-safe. */
    interface Upload extends AutoCloseable {
        /** Appends the remaining bytes of the buffer to the object. */
        void write(ByteBuffer bytes) throws IOException;

        /** Makes the object durable and visible; it replaces one of the same name. */
        void finish() throws IOException;

        /**
         * Returns the server's checksum of the object, without spaces; empty if it has none. Valid after
         * {@link #finish}.
         */
        default String checksum() {
            return "";
        }

        /** Ends the upload. If {@link #finish} was not called, no object is created. */
        @Override
        void close() throws IOException;
    }

    /** A lock that this process holds. Closing it unlocks. */
    interface Held extends AutoCloseable {
        /**
         * Whether this process still holds the lock. It may lose the lock if it cannot reach the storage for a long
         * time.
         */
        boolean isHeld();

        @Override
        void close() throws IOException;
    }

    /** Returns the place as it was opened, including any options in it. For a directory, this is an absolute path. */
    String location();

    /**
     * Returns the directory in which each object is a file of the same name, or null if the storage is not a directory.
     */
    default @Nullable Path directory() {
        return null;
    }

    /**
     * Returns a text that changes if something else is mounted or put at this place; empty if that cannot be seen. It
     * makes no request to a server that bills it.
     */
    default String identity() {
        return "";
    }

    /** Whether requests cost money and time, so that callers should make few. */
    default boolean isRemote() {
        return directory() == null;
    }

    /**
     * Starts writing an object. If a process was killed while it wrote the same contents to the same name, the storage
     * may reuse what that process had sent.
     *
     * @param expectedBytes the approximate length of the object; must not be less than the real length
     */
    Upload create(String name, long expectedBytes) throws IOException;

    /**
     * Starts writing an object over a link. A storage that sends an object in several requests keeps them in flight on
     * the link. A directory ignores the link, because the kernel writes in the background.
     */
    default Upload create(String name, long expectedBytes, StoreLink link) throws IOException {
        return create(name, expectedBytes);
    }

    /** Writes a small object as a whole; a reader sees the old or the new one. */
    void put(String name, byte[] contents) throws IOException;

    /** Reads a small object as a whole. */
    byte[] get(String name) throws IOException;

    /**
     * Fills the buffer with the bytes of an object from an offset on.
     *
     * @throws java.io.EOFException if the object ends before the buffer is full
     */
    void read(String name, long position, ByteBuffer to) throws IOException;

    /**
     * Orders the restore of a cold object, unless one is in progress. Reading from {@link #CONTENTS} or {@link #TABLES}
     * never orders one, because a restore takes hours and is billed.
     *
     * @throws ObjectException if the server refuses to restore this object
     */
    default void orderRestore(String name) throws IOException {}

    /**
     * Makes an object durable if finishing it has not, and makes the next read come from the medium instead of this
     * host's cache. Call it before the last other copy of the contents is given up.
     *
     * @throws RejectedObjectException if this storage cannot promise that; the message says what to use instead
     */
    default void makeDurable(String name) throws IOException {}

    /**
     * Returns a phrase that says why {@link #delete} frees no space in this storage, and what does; empty if it frees
     * space.
     */
    default String whyDeleteFreesNothing() throws IOException {
        return "";
    }

    /**
     * Returns a warning if the server is known to confirm objects before they are durable; empty if nothing of that
     * kind is known. It may send a request, and works in an empty place.
     */
    default String durabilityWarning() throws IOException {
        return "";
    }

    /**
     * Returns advice on getting a deleted or overwritten store back from earlier versions of its objects; empty if the
     * storage is known to keep none. Give it instead of any advice to make a new store or to give this one up.
     */
    default String recoveryAdvice() {
        return isRemote()
                ? "check the place; if the store was deleted or overwritten there, the bucket may still have earlier"
                        + " versions of its objects, which 'scoutfs archive store rewind' brings back:"
                        + " see 'Get a bucket back' in backup.md before they expire"
                : "";
    }

    /** Whether anybody can read objects without credentials. It writes a test object, and tries that. */
    default boolean isPublic() throws IOException {
        return false;
    }

    /** Returns access to earlier versions; null if this kind of storage has none. */
    default @Nullable KeptVersions versions() {
        return null;
    }

    /** Returns the metadata of an object, or null if there is no such object. */
    @Nullable
    Info info(String name) throws IOException;

    /**
     * Visits the objects whose names begin with a prefix, in the byte order of their names.
     *
     * @param prefix ends with a slash, or is empty
     */
    void forEach(String prefix, Visitor visitor) throws IOException;

    /** Lists objects like {@link #forEach}, but only those whose names sort after a name. */
    default void forEachAfter(String prefix, String after, Visitor visitor) throws IOException {
        forEach(prefix, object -> object.name().compareTo(after) <= 0 || visitor.visit(object));
    }

    /** Returns the link on which a caller may make several small requests at once. */
    default StoreLink requestLink() {
        return StoreLink.serial();
    }

    /** Removes objects. An object that does not exist is not an error. */
    void delete(Collection<String> names) throws IOException;

    /** Removes control data that this process has just written too late. It needs no lock, unlike other changes. */
    default void withdraw(String name) throws IOException {
        delete(List.of(name));
    }

    /** Returns the cold objects whose restore this process has ordered and is waiting for. */
    default List<ColdObjectException> pendingRestores() {
        return List.of();
    }

    /**
     * Tries to acquire the lock with this name, which lasts until it is closed or the process ends. The lock is
     * advisory, not a guarantee: some storages cannot distinguish a dead process from one that is cut off.
     *
     * @return null if another process holds the lock
     */
    @Nullable
    Held tryLock(String name) throws IOException;

    /** Tries to acquire a lock like {@link #tryLock(String)}, but does not wait for the peers of its owner. */
    default @Nullable Held tryLock(String name, LockOwner owner) throws IOException {
        return tryLock(name);
    }

    /** Whether any process holds the lock with this name. */
    boolean isLocked(String name) throws IOException;

    /**
     * Removes the unfinished objects of killed processes, but not those of running ones. Only the agent that holds the
     * store's lock calls this.
     *
     * @return the number of bytes freed
     */
    long removeLeftovers() throws IOException;

    /** Whether the storage is known to have no room left. */
    default boolean isFull() throws IOException {
        return false;
    }

    @Override
    void close();
}
