package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.WallTime;

/** A clock that stands, and what tests of catalogs do again and again. */
final class CatalogFixture implements HostClock {
    long seconds = 1_800_000_000;

    Catalog catalog(ObjectStorage storage, long seed) {
        return new Catalog(storage, new Random(seed)::nextLong);
    }

    /** Publishes what has changed since a state. */
    CatalogState publish(Catalog catalog, ModelVolume volume, @Nullable CatalogState base)
            throws FsException, IOException {
        try (CatalogUpdate update = new CatalogUpdate(catalog, base, 20_000)) {
            volume.read(base == null ? 0 : base.seq(), update::add);
            return update.publish(volume.seq, seconds);
        }
    }

    Pruned prune(Catalog catalog, long keepSeconds, boolean dryRun) throws IOException {
        CatalogPruner pruner = catalog.pruner(seconds, dryRun);
        pruner.removeStates(keepSeconds);
        return pruner.removeSegments();
    }

    @Override
    public long nanoTime() {
        return seconds * 1_000_000_000L;
    }

    @Override
    public WallTime wallTime() {
        return new WallTime(seconds, 0);
    }

    @Override
    public WallTime coarseWallTime() {
        return wallTime();
    }

    @Override
    public void sleep(long nanos) {
        throw new UnsupportedOperationException("nothing here sleeps");
    }

    @Override
    public long awaitNanos(
            java.util.concurrent.locks.Lock lock, java.util.concurrent.locks.Condition condition, long nanos) {
        throw new UnsupportedOperationException("nothing here waits");
    }

    @Override
    public HostTimer schedule(String name, long delayNanos, Runnable task) {
        throw new UnsupportedOperationException("nothing here has timers");
    }
}
