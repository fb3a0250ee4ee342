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
 * Keeps {@code tables/} true for the objects that verification reads: it records the server's checksum of one that was
 * rewritten, and in a repair also replaces tables that are lost or damaged. It also counts the rewritten objects that
 * stay unread. No failure here makes a copy less sound. One thread.
 */
final class TableRenewal {
    private static final int MAX_KNOWN_PACKS = 10_000;

    private final ArchiveStore store;
    private final AgentLog log;
    private final boolean repair;
    private final SequencedSet<String> knownPacks = new LinkedHashSet<>();
    private volatile boolean writes;
    private long rewritten;

    /** @param writes false for a store that is only lent to the volume */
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

    /** Whether the table of an object of its own has to be renewed. Any thread. */
    boolean isStale(CopyLocation place) throws IOException {
        return !place.isInPack() && findStale(place) != null;
    }

    /** Has an open object read, and renews its table if that succeeds. */
    <T> T read(CopyLocation place, StoredObject object, Reading<T> reading) throws IOException {
        ObjectStorage.Info stale = place.isInPack() ? null : findStale(place);
        T result = reading.run();
        if (place.isInPack()) {
            readInPack(place);
        } else if (stale != null) {
            try {
                store.tables().renew(stale, object);
            } catch (IOException e) {
                stopWriting(e);
            }
        }
        return result;
    }

    /** Is called after neighbours in a pack were read. A pack that has shown damage keeps its table. */
    void readTogether(SmallObjects group, List<SmallObjects.Contents> sound) throws IOException {
        if (sound.size() == group.places().size()) {
            readInPack(group.places().getFirst());
        }
    }

    /** Is called after a copy in a pack was read. */
    void readInPack(CopyLocation place) throws IOException {
        ObjectStorage.Info stale = knownPacks.add(place.object()) ? findStale(place) : null;
        if (knownPacks.size() > MAX_KNOWN_PACKS) {
            knownPacks.removeFirst();
        }
        try {
            if (stale != null) {
                store.tables().renewPack(stale);
            }
        } catch (ObjectException | NoSuchFileException e) {
            // The pack was pruned just now, or has damage. A copy that is needed reports its own.
        } catch (IOException e) {
            stopWriting(e);
        }
    }

    private ObjectStorage.@Nullable Info findStale(CopyLocation place) throws IOException {
        try {
            return writes ? store.tables().findStale(place, repair) : null;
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
     * Counts a copy that stays unread in a rewritten object. Only the first is named: a whole bucket may have moved.
     */
    void leftUnverified(ObjectException why) {
        if (rewritten++ == 0) {
            log.plain(String.valueOf(why.getMessage()));
        }
    }

    long rewritten() {
        return rewritten;
    }
}
