package org.scoutfs.archive.backend;

import org.scoutfs.host.Host;

/** The two links of one store: {@code up} for uploads into it, and {@code down} for downloads from it. */
public record StoreLinks(StoreLink up, StoreLink down) {
    public static StoreLinks of(Host host, MemoryBudget budget) {
        return new StoreLinks(new StoreLink(host, budget), new StoreLink(host, budget));
    }

    /** Returns two links that start no threads and have no rate limit: see {@link StoreLink#serial}. */
    public static StoreLinks serial() {
        return new StoreLinks(StoreLink.serial(), StoreLink.serial());
    }
}
