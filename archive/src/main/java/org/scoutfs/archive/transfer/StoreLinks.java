package org.scoutfs.archive.transfer;

import java.util.function.BooleanSupplier;
import org.scoutfs.host.Host;

/** The two links of one store: {@code up} for uploads into it, and {@code down} for downloads from it. */
public record StoreLinks(StoreLink up, StoreLink down) {
    public static StoreLinks of(Host host, MemoryBudget budget) {
        return of(host, budget, () -> false);
    }

    /** @param savesRequests whether downloads should save requests now: see {@link StoreLink#prefersLongRequests} */
    public static StoreLinks of(Host host, MemoryBudget budget, BooleanSupplier savesRequests) {
        return new StoreLinks(new StoreLink(host, budget), new StoreLink(host, budget, savesRequests));
    }

    /** Returns two links that start no threads and have no rate limit: see {@link StoreLink#serial}. */
    public static StoreLinks serial() {
        return new StoreLinks(StoreLink.serial(), StoreLink.serial());
    }
}
