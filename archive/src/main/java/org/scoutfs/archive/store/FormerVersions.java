package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.List;
import java.util.ServiceLoader;
import org.scoutfs.archive.backend.ObjectStorage;

/** Knows the stores of earlier versions. It is implemented outside this package, and is loaded as a service. */
public interface FormerVersions {
    /** Returns the catalog and the table of a store of an earlier version, as the present version has them. */
    ObjectStorage view(ObjectStorage storage, long storeId);

    /** Adds the objects of the {@link #view} that the store lacks. It can be repeated, also after the migration. */
    void migrate(ObjectStorage storage, long storeId) throws IOException;

    /** Returns the folders that only earlier versions use. */
    List<String> folders();

    static FormerVersions load() {
        return ServiceLoader.load(FormerVersions.class, FormerVersions.class.getClassLoader())
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns the text of a state as the present version has it.
     *
     * @param history what the store's object {@code history} said when the state was copied
     */
    byte[] state(byte[] text, StoreHistory history, long storeId) throws IOException;
}
