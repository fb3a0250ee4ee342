package org.scoutfs.archive.catalog;

import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;

/** Creates and compares the keys of catalog records. A key is represented as a record without a value. */
public final class RecordKeys {
    private static final byte[] NONE = new byte[0];

    private RecordKeys() {}

    public static CatalogRecord of(long ino, Kind kind, long part) {
        return new CatalogRecord(ino, kind, part, NONE);
    }

    /** Returns a key that sorts before all records of an inode. */
    public static CatalogRecord first(long ino) {
        return of(ino, Kind.VOLUME, 0);
    }

    public static int compare(CatalogRecord a, CatalogRecord b) {
        return CatalogRecord.ORDER.compare(a, b);
    }
}
