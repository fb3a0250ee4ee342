package org.scoutfs.archive.stage;

import org.scoutfs.archive.store.ArchiveStore;

/**
 * How fast contents come from a store: the mean time of the latest reads. A store that fails counts as slow, until
 * others have been chosen for a while. All threads; a measurement that is lost does no harm.
 */
public final class StoreSpeed {
    private static final long FAILED_NANOS = 60_000_000_000L;
    /** Each choice of another store makes this one look faster, so that it is tried again now and then. */
    private static final int FORGETTING = 64;

    private final ArchiveStore store;
    private volatile long nanos;

    StoreSpeed(ArchiveStore store) {
        this.store = store;
    }

    ArchiveStore store() {
        return store;
    }

    /** How long the next read may take; asked before each choice. */
    long expectedNanos() {
        long now = nanos;
        nanos = now - now / FORGETTING;
        return now;
    }

    void read(long took) {
        long before = nanos;
        nanos = before == 0 ? took : (7 * before + took) / 8;
    }

    void failed() {
        nanos = FAILED_NANOS;
    }
}
