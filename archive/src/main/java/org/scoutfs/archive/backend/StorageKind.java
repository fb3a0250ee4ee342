package org.scoutfs.archive.backend;

import java.io.IOException;
import org.scoutfs.host.Host;

/**
 * One kind of remote storage, which opens places of the form {@code SCHEME://...?option=value&option=value}. To add a
 * kind, write a public class and list it in {@code META-INF/services/org.scoutfs.archive.backend.StorageKind}.
 *
 * <ul>
 *   <li>Its storage sends requests through {@link RetriedRequests}, and gets its locks from {@link Leases}.
 *   <li>All kinds are loaded to find one, so loading this class must not need a library that some commands lack.
 *   <li>An option in the place overrides the command's option, which overrides the environment.
 * </ul>
 */
public interface StorageKind {
    /** Returns the scheme: the text before {@code ://} in the places of this kind. */
    String scheme();

    /**
     * Opens the storage at a place. Sends no request: only the first use shows whether the storage works.
     *
     * @param host must outlive the storage
     */
    ObjectStorage open(String place, StorageOptions options, Host host) throws IOException;

    /**
     * Returns the place with all options added that another host needs to open the same storage, except credentials. A
     * kind that takes nothing from the command or the environment returns the place unchanged.
     */
    default String fullPlace(String place, StorageOptions options) throws IOException {
        return place;
    }
}
