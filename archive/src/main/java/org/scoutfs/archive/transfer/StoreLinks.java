package org.scoutfs.archive.transfer;

import org.scoutfs.host.Host;

/** The links of one store: up into it, and down out of it. */
public record StoreLinks(StoreLink up, StoreLink down) {
    public static StoreLinks of(Host host, MemoryBudget budget) {
        return new StoreLinks(new StoreLink(host, budget), new StoreLink(host, budget));
    }

    /** As {@link StoreLink#serial}. */
    public static StoreLinks serial() {
        return new StoreLinks(StoreLink.serial(), StoreLink.serial());
    }
}
