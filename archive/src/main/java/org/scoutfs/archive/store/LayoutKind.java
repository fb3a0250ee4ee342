package org.scoutfs.archive.store;

import org.scoutfs.archive.backend.ObjectStorage;

/**
 * The layout of tape stores, which is implemented outside this package, and is loaded as a service. It also implements
 * interfaces of other packages, to replace how they do a job for such a store: see
 * {@link ArchiveStore#implementationOf}.
 */
public interface LayoutKind {
    /**
     * Opens the layout of one store.
     *
     * @param control the storage that has everything except the contents of files
     */
    Layout open(ObjectStorage control, long storeId);
}
