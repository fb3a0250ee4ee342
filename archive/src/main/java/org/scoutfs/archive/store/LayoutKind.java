package org.scoutfs.archive.store;

import org.scoutfs.archive.storage.ObjectStorage;

/**
 * A kind of store whose layout is not in this package. It is found as a service. It may also implement the interfaces
 * by which other packages let a store do a job in its own way: see {@link ArchiveStore#way}.
 */
public interface LayoutKind {
    /** Returns the version in the marks of such stores. */
    int version();

    /** @param control has all but the contents */
    Layout open(ObjectStorage control, long storeId);
}
