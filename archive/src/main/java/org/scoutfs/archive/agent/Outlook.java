package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ArchiveStore;

/** Adjusts the {@link Plan} for a file with what only one kind of store knows, such as when its next batch begins. */
public interface Outlook {
    /** Leaves the plan unchanged. It is for stores that can be written and read at any time. */
    Outlook NONE = (plain, _, _, _) -> plain;

    /**
     * Returns the plan for a file's next step, adjusted with what this kind of store knows.
     *
     * @param stores all open stores, of any kind
     */
    Plan adjust(Plan plain, FileStatus file, List<ArchiveStore> stores, long nowSeconds) throws IOException;
}
