package org.scoutfs.archive.store;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;

/** How the contents of files are arranged in a storage. All threads. */
public interface Layout {
    /** The extended attribute in which files say where they are. */
    String recordName();

    /** Whether an object may be written again under the name of one that is there. */
    default boolean reusesNames() {
        return false;
    }

    /** Begins an object of its own for a file. */
    ObjectWriter write(FileVersion file) throws IOException;

    /**
     * Writes an object of its own again, so that the records that name it are true again.
     *
     * @param source has the same contents
     * @return false if that cannot be done
     */
    default boolean rewrite(CopyLocation place, StoredObject source) throws IOException {
        return false;
    }

    /** Reads nothing yet, or throws {@link DamagedObjectException} if the object is missing. */
    ObjectBytes open(CopyLocation place) throws IOException;

    /** As {@link #open}, with the table from a copy that needs no restore where there is one. */
    default ObjectBytes openTable(CopyLocation place) throws IOException {
        return open(place);
    }

    /**
     * The object of the storage that has these contents now.
     *
     * @throws DamagedObjectException if it is missing, or is not what was written as far as that shows without reading
     * @throws RewrittenObjectException if it is cold and has another checksum
     */
    ObjectStorage.Info inspect(CopyLocation place) throws IOException;

    /** @throws org.scoutfs.archive.storage.RejectedObjectException if its medium is not to have the only copy */
    default void requireTrusted(CopyLocation place) throws IOException {}

    /** Whether the contents are on media that only the agent with the drives can read and write. */
    default boolean needsDrives() {
        return false;
    }

    /** Returns the name of the host with the drives; empty if none are needed. */
    default String hostWithDrives() throws IOException {
        return "";
    }

    /** Returns the state of the medium with some contents, as the store has it now. */
    default MediumState mediumState(CopyLocation place) throws IOException {
        return MediumState.TRUSTED;
    }

    /** Returns which media were not read within some time, as a phrase; empty if there are none. */
    default String unreadMedia(long maxAgeSeconds, long nowSeconds) throws IOException {
        return "";
    }

    /** As {@link #open}, for contents that no file of the volume names, so that staging cannot load them. */
    default ObjectBytes openEarlier(CopyLocation place) throws IOException {
        return open(place);
    }

    /** Has contents loaded for {@link #openEarlier}. */
    default void loadEarlier(CopyLocation place) throws IOException {}

    /** Drops what it remembers of the store, which another process may have changed. */
    default void forget() {}

    /** The latest object with the number and version of a file, whatever its contents; null if there is none. */
    @Nullable
    CopyLocation search(long ino, long version) throws IOException;
}
