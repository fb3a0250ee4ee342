package org.scoutfs.archive.status;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.store.ArchiveStore;

/** Adds to the {@link Plan} for a file what only one kind of store knows, such as when its next batch begins. */
public interface Outlook {
    /** That of stores which take and give files at any time. */
    Outlook NONE = (plain, _, _, _) -> plain;

    /** @param stores all that are open, of any kind */
    Plan adjust(Plan plain, FileStatus file, List<ArchiveStore> stores, long nowSeconds) throws IOException;
}
