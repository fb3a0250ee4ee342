package org.scoutfs.archive.catalog;

import java.util.List;

/**
 * What prune has removed from a catalog, or would remove in a dry run.
 *
 * @param segments the names of the segments that no remaining state needs
 * @param bytes the total size of those segments
 */
public record Pruned(List<CatalogState> states, List<String> segments, long bytes) {
    public Pruned {
        states = List.copyOf(states);
        segments = List.copyOf(segments);
    }
}
