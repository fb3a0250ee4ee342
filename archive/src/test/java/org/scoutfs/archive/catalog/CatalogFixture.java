package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.WallTime;

/** A clock that stands, and what tests of catalogs do again and again. */
final class CatalogFixture implements HostClock {
    static final long DAY = TimeUnit.DAYS.toSeconds(1);

    long seconds = 1_800_000_000;

    /** The history of a state that builds on no other. */
    HistoryId history = TestCatalogs.HISTORY;

    Catalog catalog(ObjectStorage storage, long seed) {
        return new Catalog(storage, new Random(seed)::nextLong);
    }

    /** Publishes what has changed since a state. */
    CatalogState publish(Catalog catalog, ModelVolume volume, @Nullable CatalogState base)
            throws FsException, IOException {
        try (CatalogUpdate update = new CatalogUpdate(catalog, base == null ? history : base.history(), base, 20_000)) {
            volume.read(base == null ? 0 : base.seq(), update::add);
            return update.publish(volume.seq, seconds);
        }
    }

    /** Removes the earlier states that are older than some seconds, and then the segments that no state has. */
    void prune(Catalog catalog, long keepSeconds) throws IOException {
        List<CatalogState> states = catalog.states();
        Set<String> needed = new HashSet<>();
        for (CatalogState state : states) {
            if (seconds - state.unixSeconds() > keepSeconds && !state.equals(states.getLast())) {
                StateObjects.delete(catalog.storage(), List.of(state));
            } else {
                catalog.storedStates().segments(state).forEach(segment -> needed.add(segment.name()));
            }
        }
        List<String> spare = new ArrayList<>();
        catalog.storage().forEach(Segment.FOLDER, object -> needed.contains(object.name()) || spare.add(object.name()));
        catalog.storage().delete(spare);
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
