package org.scoutfs.archive.rules;

import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.bulk.FileFacts;

/**
 * The mark that says from which store a file was staged. Such a file was released before, so its blocks can be dropped
 * again on the strength of that copy alone. The value is the data version and the id of the store.
 */
public final class RecallMark {

    private RecallMark() {}

    /** Whether a file was staged from this copy. */
    public static boolean names(FileFacts file, ArchiveRecord copy) {
        return Copy.wasRecalled(file, copy);
    }
}
