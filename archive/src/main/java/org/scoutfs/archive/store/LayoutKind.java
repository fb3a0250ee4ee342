package org.scoutfs.archive.store;

import org.scoutfs.archive.storage.ObjectStorage;

/**
 * A kind of store whose layout is implemented outside this package, and is loaded as a service. It may also implement
 * interfaces of other packages, to replace how they do a job for such a store: see
 * {@link ArchiveStore#implementationOf}.
 */
public interface LayoutKind {
    /** Returns the store version in the headers of such stores. */
    int version();

    /**
     * Opens the layout of one store.
     *
     * @param control the storage that has everything except the contents of files
     */
    Layout open(ObjectStorage control, long storeId);
}
