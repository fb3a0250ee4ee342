package org.scoutfs.archive.verify;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.error.Reason;

/**
 * Keeps the copies of checksum tables in {@code tables/} up to date for the objects that verification reads. It records
 * the server's new checksum of a rewritten object (one that was copied to another storage class or bucket) and, in a
 * repair, also replaces lost or damaged tables. It also counts the rewritten objects that stay unread. A failure here
 * never makes a copy count as damaged. Not thread-safe.
 */
final class TableRenewal {
    private static final int MAX_KNOWN_PACKS = 10_000;

    private final ArchiveStore store;
    private final AgentLog log;
    private final boolean repair;
    private final SequencedSet<String> knownPacks = new LinkedHashSet<>();
    private volatile boolean writes;
    private long rewritten;

    /** @param writes whether tables may be written; false if the volume does not own the store */
    TableRenewal(ArchiveStore store, AgentLog log, boolean repair, boolean writes) {
        this.store = store;
        this.log = log;
        this.repair = repair;
        this.writes = writes;
    }

    /** Reads all parts of an object. */
    @FunctionalInterface
    interface Reading<T> {
        T run() throws IOException;
    }

    /**
     * Returns whether an object outside a pack needs a new copy of its checksum table in {@code tables/}. May be called
     * from any thread.
     */
    boolean isStale(CopyLocation location) throws IOException {
        return !location.isInPack() && findStale(location) != null;
    }

    /**
     * Runs the read of an open object. If it succeeds, rewrites the copy of the object's checksum table in
     * {@code tables/} if that is stale.
     */
    <T> T read(CopyLocation location, StoredObject object, Reading<T> reading) throws IOException {
        ObjectStorage.Info stale = location.isInPack() ? null : findStale(location);
        T result = reading.run();
        if (location.isInPack()) {
            afterReadInPack(location);
        } else if (stale != null) {
            try {
                store.tables().renew(stale, object);
            } catch (IOException e) {
                stopWriting(e);
            }
        }
        return result;
    }

    /**
     * Rewrites the copy of a pack's table in {@code tables/}, if it is stale, after a group of the pack's files was
     * read. Does nothing if any of them was damaged.
     */
    void afterGroupRead(SmallObjects group, List<SmallObjects.Contents> sound) throws IOException {
        if (sound.size() == group.locations().size()) {
            afterReadInPack(group.locations().getFirst());
        }
    }

    /**
     * Rewrites the copy of a pack's table in {@code tables/}, if it is stale, after one of the pack's files was read.
     */
    void afterReadInPack(CopyLocation location) throws IOException {
        ObjectStorage.Info stale = knownPacks.add(location.object()) ? findStale(location) : null;
        if (knownPacks.size() > MAX_KNOWN_PACKS) {
            knownPacks.removeFirst();
        }
        try {
            if (stale != null) {
                store.tables().renewPack(stale);
            }
        } catch (ObjectException | NoSuchFileException e) {
            // The pack was pruned just now, or is damaged, so its table is not rewritten. Damage to a needed copy is
            // reported when that copy is read.
        } catch (IOException e) {
            stopWriting(e);
        }
    }

    private ObjectStorage.@Nullable Info findStale(CopyLocation location) throws IOException {
        try {
            return writes ? store.tables().findStale(location, repair) : null;
        } catch (IOException e) {
            store.checkPresent();
            return null;
        }
    }

    private void stopWriting(IOException why) throws IOException {
        store.checkPresent();
        writes = false;
        log.problem("cannot renew the copies of tables in " + store.location() + ": " + Reason.of(why));
    }

    /**
     * Counts a cold copy that stays unverified because the server now reports another checksum for it, as after a move
     * to another bucket. Only the first one is logged, because a whole bucket may have been moved.
     */
    void countUnverified(ObjectException why) {
        if (rewritten++ == 0) {
            log.plain(String.valueOf(why.getMessage()));
        }
    }

    long rewritten() {
        return rewritten;
    }
}
