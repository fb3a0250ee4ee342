package org.scoutfs.archive.store;

import java.io.IOException;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;

/** What a {@link BatchReader} gives for one item: its contents, or the reason why no copy has supplied them. */
public sealed interface Read extends AutoCloseable permits CopyReader, Read.Failed {
    /**
     * No copy could be read.
     *
     * @param why the first of these that applies: a {@link ColdObjectException}, after the {@link CopyAccess} was asked
     *     to order the restore; an exception that is no {@link ObjectException}, if a store is down; an
     *     {@code ObjectException} of a copy that is unreadable or rejected; a {@link DamagedObjectException}, if all
     *     copies are damaged or missing
     */
    record Failed(IOException why) implements Read {
        @Override
        public CopyReader orThrow() throws IOException {
            throw why;
        }

        @Override
        public void close() {}
    }

    /** Returns the contents, or throws the failure. */
    CopyReader orThrow() throws IOException;

    @Override
    void close();
}
