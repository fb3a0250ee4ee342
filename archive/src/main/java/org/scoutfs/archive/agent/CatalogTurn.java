package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Decides whether the states of the catalog are written into one store, or copied into it. The agents agree on that
 * through the {@link CatalogMark}. Two stores that both write for a moment do no harm, since each state is whole. Not
 * thread-safe.
 */
final class CatalogTurn {
    /** How much longer than its interval a writer may be silent. It may be waiting for the archivers. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** A bucket whose agent cannot read the directory takes the turn back, so the directory seldom tries. */
    private static final long DISPLACE_NANOS = TimeUnit.DAYS.toNanos(1);

    private final Volume volume;
    private final StoreSet stores;
    private final StoreWork work;
    private final ArchiveStore store;
    private final HostClock clock;
    private final long patienceNanos;

    /** The mark at the last look, and the time since which nothing was heard of the writer. */
    private @Nullable CatalogMark seen;

    private long quietNanos;

    /** Whether the volume had unsaved changes when that time began. */
    private boolean overdue;

    /** Since when this bucket has left a vacant turn to a directory; null if it has not since the last state. */
    private @Nullable Long waitNanos;

    private long nextBeatNanos;
    private long nextDisplaceNanos;

    CatalogTurn(ArchiveContext context, StoreWork work, long intervalNanos) {
        this.volume = context.volume();
        this.stores = context.stores();
        this.work = work;
        this.store = work.store();
        this.clock = context.clock();
        this.patienceNanos = intervalNanos + GRACE_NANOS;
        this.nextDisplaceNanos = clock.nanoTime();
    }

    /** Reads the mark. It is begun here if the volume has lost it. */
    CatalogMark look() throws FsException, IOException {
        CatalogMark read = CatalogMark.read(volume);
        CatalogMark mark = read == null ? CatalogMark.follow(volume, store, stores.host()) : read;
        if (!mark.equals(seen)) {
            waitNanos = seen != null && Objects.equals(mark.state(), seen.state()) ? waitNanos : null;
            seen = mark;
            foundChanges(false);
        }
        nextBeatNanos = clock.nanoTime() + GRACE_NANOS;
        return mark;
    }

    /** Returns whether this store is the writer, or has to replace one that has ended, failed or hangs. */
    boolean isOwn(CatalogMark mark) {
        if (mark.writer() == store.id()) {
            return true;
        }
        ArchiveStore other = stores.store(mark.writer());
        boolean vacant = mark.writer() == 0
                || !work.isArchivedByAnyAgent(mark.writer())
                || other != null && stores.isDown(other);
        return !stores.isDown(store) && (vacant ? !waitsForDirectory() : overdue && isQuiet());
    }

    /** A directory that is full takes the turn and gives it up again and again, so only a new state renews the wait. */
    private boolean waitsForDirectory() {
        waitNanos = Objects.requireNonNullElse(waitNanos, quietNanos);
        return store.storage().isRemote()
                && clock.nanoTime() - waitNanos < GRACE_NANOS
                && stores.all().stream().anyMatch(other -> !other.storage().isRemote() && !stores.isDown(other));
    }

    /** Returns whether this directory should take over from a working bucket, from which copying is billed. */
    boolean displaces(CatalogMark mark) {
        ArchiveStore other = stores.store(mark.writer());
        return other != null
                && other.storage().isRemote()
                && mark.state() != null
                && !store.storage().isRemote()
                && !stores.isDown(store)
                && clock.nanoTime() - nextDisplaceNanos >= 0;
    }

    /** Returns whether the mark has not changed for an interval. The volume is idle then, or the writer hangs. */
    boolean isQuiet() {
        return clock.nanoTime() - quietNanos >= patienceNanos;
    }

    /** Notes whether the volume has changes that no state has. The writer gets one more interval for them. */
    void foundChanges(boolean found) {
        overdue = found;
        quietNanos = clock.nanoTime();
    }

    /** Makes this store the writer. Returns false if the mark has changed since it was read. */
    boolean claim(CatalogMark mark) throws FsException {
        if (mark.writer() != store.id() && !mark.setWriter(volume, store.id())) {
            return false;
        }
        if (displaces(mark)) {
            nextDisplaceNanos = clock.nanoTime() + DISPLACE_NANOS;
        }
        return true;
    }

    /** Shows the other stores that a read which takes long goes on. Call it often. */
    void beat() throws FsException {
        if (clock.nanoTime() - nextBeatNanos >= 0) {
            nextBeatNanos = clock.nanoTime() + GRACE_NANOS;
            passTo(store.id());
        }
    }

    /** Lets another store take over at once. */
    void resign() {
        try {
            passTo(0);
        } catch (FsException e) {
            // The other stores notice the silence.
        }
    }

    private void passTo(long id) throws FsException {
        CatalogMark mark = CatalogMark.read(volume);
        if (mark != null
                && mark.writer() == store.id()
                && stores.all().size() + stores.missing().size() > 1) {
            boolean _ = mark.setWriter(volume, id);
        }
    }
}
