package org.scoutfs.archive.catalog;

import java.util.List;
import org.scoutfs.catalog.CatalogSource;

/** A fault that {@code ArchiveMistakesTest} plants: inodes that no entry leads to count as existing. */
final class WithRemovedInodes {
    private WithRemovedInodes() {}

    static CatalogSource existing(StoredSegments segments, List<Segment> newestFirst) {
        return segments.all(newestFirst);
    }
}
