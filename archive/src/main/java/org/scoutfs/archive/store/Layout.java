package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;

/** Decides how the contents of files are arranged in a storage. Thread-safe. */
public interface Layout {
    /** Returns the name of the extended attribute that holds a file's record for this store. */
    String recordName();

    /** Starts writing a file as a separate object, outside any pack. */
    ObjectWriter write(FileVersion file) throws IOException;

    /** Opens an object without reading it yet. May throw {@link DamagedObjectException} if the object is missing. */
    ObjectBytes open(CopyLocation location) throws IOException;

    /**
     * Opens an object like {@link #open}, but takes its table from the separate copy if there is one. That copy is
     * never cold.
     */
    default ObjectBytes openTable(CopyLocation location) throws IOException {
        return open(location);
    }

    /**
     * Returns the metadata of the storage object that now holds a copy.
     *
     * @throws DamagedObjectException if the object is missing, or its metadata shows that it is not what was written
     * @throws RewrittenObjectException if the object is cold and its checksum has changed
     */
    ObjectStorage.Info inspect(CopyLocation location) throws IOException;

    /**
     * Checks that the medium that holds a copy is reliable.
     *
     * @throws org.scoutfs.archive.backend.RejectedObjectException if the medium must not hold the only copy of a file
     */
    default void requireTrusted(CopyLocation location) throws IOException {}

    /** Returns the names of the media that hold parts of a copy which nobody has read since they were written. */
    default List<String> notReadBack(CopyLocation location) throws IOException {
        return List.of();
    }

    /** Asks that media are read back. Returns whether this process will do that. */
    default boolean orderReadBack(List<String> media) {
        return false;
    }

    /** Whether the contents are on media that only the agent with the drives can read and write. */
    boolean needsDrives();

    /** Returns the name of the host with the drives; empty if none are needed. */
    default String hostWithDrives() throws IOException {
        return "";
    }

    /** Returns how reliable the medium that holds a copy is, according to the store's current control data. */
    default MediumState mediumState(CopyLocation location) throws IOException {
        return MediumState.TRUSTED;
    }

    /**
     * Returns a phrase that names the media that were not read within {@code maxAgeSeconds}; empty if there are none.
     */
    default String unreadMedia(long maxAgeSeconds, long nowSeconds) throws IOException {
        return "";
    }

    /**
     * Opens a copy that only earlier states need. No file of the volume refers to it, so it cannot be loaded from its
     * medium by staging a file.
     */
    default ObjectBytes openEarlier(CopyLocation location) throws IOException {
        return open(location);
    }

    /**
     * Requests that a copy that only earlier states need is loaded from its medium, so that {@link #openEarlier} can
     * read it.
     */
    default void loadEarlier(CopyLocation location) throws IOException {}

    /** Returns the location of the copy in an object outside a pack, with the digest that the object really has. */
    default CopyLocation identify(ObjectStorage.Info object, long ino, long version) throws IOException {
        throw new DamagedObjectException(object.name() + " is not the object of a file");
    }

    /** Drops cached data about the store, which another process may have changed. */
    default void dropCaches() {}

    /**
     * Returns the latest copy with the given inode number and data version, whatever its contents; null if there is
     * none.
     */
    @Nullable
    CopyLocation search(long ino, long version) throws IOException;
}
