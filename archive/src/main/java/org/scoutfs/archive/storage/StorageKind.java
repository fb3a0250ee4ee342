package org.scoutfs.archive.storage;

import java.io.IOException;
import org.scoutfs.host.Host;

/**
 * One kind of remote storage, which takes the places {@code SCHEME://...?option=value&option=value}. A new kind is a
 * public class, and one line in {@code META-INF/services/org.scoutfs.archive.storage.StorageKind}.
 *
 * <ul>
 *   <li>Its storage sends requests through {@link RetriedRequests}, and gets its locks from {@link Leases}.
 *   <li>All kinds are loaded to find one, so loading this class must not need a library that some commands lack.
 *   <li>An option in the place wins over that of the command, and that one over the environment.
 * </ul>
 */
public interface StorageKind {
    /** Returns what stands before {@code ://} in its places. */
    String scheme();

    /**
     * Sends no request: the first use shows whether the storage works.
     *
     * @param host lives longer than the storage
     */
    ObjectStorage open(String place, StorageOptions options, Host host) throws IOException;

    /**
     * Returns the place with all that another host needs to open the same storage without options, except for
     * credentials. A kind that takes nothing from the command or the environment returns the place as it is.
     */
    default String fullPlace(String place, StorageOptions options) throws IOException {
        return place;
    }
}
