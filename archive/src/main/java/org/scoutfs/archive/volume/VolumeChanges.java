package org.scoutfs.archive.volume;

import java.io.IOException;
import org.scoutfs.catalog.CatalogSource;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;

/**
 * Reads the catalog records that have changed in a volume since a seq, as {@link CommittedCatalog#read} does. Not
 * thread-safe.
 */
@FunctionalInterface
public interface VolumeChanges {
    CommittedCatalog.Progress read(long afterSeq, CatalogSource.Visitor visitor) throws FsException, IOException;
}
