package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.format.Timespec;

/**
 * Finds the object that holds the contents of the offline blocks of a file, in the fastest store that works. Nothing
 * changes what an offline block holds, so that is the object of the version at which it was released
 * ({@link #released}):
 *
 * <ol>
 *   <li>that of the record, if it is of that version;
 *   <li>else the object with the same contents as that of another store whose record is of that version;
 *   <li>else, if no record is, the latest object of that version in the store: another agent wrote its record over a
 *       newer one;
 *   <li>else that of the record, if the file has only grown since by fallocate, on a mount that keeps no
 *       {@link OfflineVersion}: later version, larger, same time of modification.
 * </ol>
 *
 * <p>All threads.
 */
public final class Sources {
    private final List<StoreSpeed> stores;
    private final boolean acceptsOlder;

    /** What a file was when its offline blocks were released. */
    public record Released(long version, long size, Timespec mtime) {}

    /** An object, the store that it comes from, and the version of the file that it holds. */
    public record Source(StoreSpeed from, StoredObject object, long version) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            object.close();
        }
    }

    public Sources(List<ArchiveStore> stores) {
        this(stores, false);
    }

    /** @param acceptsOlder an administrator vouches that offline blocks are of the last version that was archived */
    public Sources(List<ArchiveStore> stores, boolean acceptsOlder) {
        this.stores = stores.stream().map(StoreSpeed::new).toList();
        this.acceptsOlder = acceptsOlder;
    }

    /** The present version, unless the file has changed while blocks were offline. */
    public Released released(long ino, VolumeFile file, VolumeFile.State state) throws FsException {
        Released present = new Released(state.version(), state.size(), state.mtime());
        Released archived = null;
        for (StoreSpeed store : stores) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store.store());
            if (record == null) {
                continue;
            }
            long version = record.object().version();
            if (version == state.version()) {
                return present;
            }
            if (isBefore(version, state.version()) && (archived == null || isBefore(archived.version(), version))) {
                archived = new Released(version, record.size(), record.mtime());
            }
        }
        if (acceptsOlder && archived != null) {
            return archived;
        }
        OfflineVersion noted = OfflineVersion.parse(file.record(OfflineVersion.NAME));
        if (noted == null || !noted.isValid(ino, state.version(), state.offline())) {
            return present;
        }
        // A later version was archived, so it was online. The kernel module has released it and left the attribute.
        return archived != null && isBefore(noted.version(), archived.version())
                ? archived
                : new Released(noted.version(), noted.size(), noted.mtime());
    }

    /** By the record of one store alone. */
    public static Released released(long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store)
            throws FsException {
        return new Sources(List.of(store)).released(ino, file, state);
    }

    private static boolean isBefore(long version, long other) {
        return Long.compareUnsigned(version, other) < 0;
    }

    /** Whether there is a store besides some. */
    boolean hasOthers(Set<StoreSpeed> than) {
        return !than.containsAll(stores);
    }

    /**
     * Opens the object in the best store.
     *
     * @param not stores in which it is known to be damaged
     * @throws DamagedObjectException if no store has it
     * @throws ColdObjectException if it has to be brought back first, and no other store has it now
     * @throws IOException if a store that may have it does not answer
     */
    public Source open(long ino, VolumeFile file, Released state, Set<StoreSpeed> not) throws IOException, FsException {
        List<StoreSpeed> order = new ArrayList<>(stores);
        order.removeAll(not);
        order.sort(Comparator.comparingLong(StoreSpeed::expectedNanos));
        Predicate<ObjectName> contents = contents(ino, file, state);
        @Nullable IOException why = null;
        for (StoreSpeed store : order) {
            try {
                Place place = find(ino, file, state, store.store(), contents);
                return new Source(store, store.store().open(place), place.name().version());
            } catch (IOException e) {
                why = why == null ? e : moreHopeful(why, e);
                if (!(e instanceof DamagedObjectException)) {
                    store.failed();
                }
            }
        }
        throw why == null ? new DamagedObjectException("no store has a sound copy") : why;
    }

    /** As {@link #open(long, VolumeFile, Released, Set)}, in all stores but one. */
    public Source openElsewhere(long ino, VolumeFile file, Released state, ArchiveStore not)
            throws IOException, FsException {
        return open(
                ino,
                file,
                state,
                stores.stream().filter(store -> store.store() == not).collect(Collectors.toSet()));
    }

    /**
     * Says which objects have the contents that were released. The number of its version alone does not: after a loss
     * of power it comes again.
     */
    private Predicate<ObjectName> contents(long ino, VolumeFile file, Released state) throws FsException {
        for (StoreSpeed store : stores) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store.store());
            if (record != null && record.object().version() == state.version()) {
                return record.object()::equals;
            }
        }
        return _ -> true;
    }

    /** Who waits is told of what may still end well. */
    static IOException moreHopeful(IOException one, IOException other) {
        if (one instanceof DamagedObjectException && other instanceof DamagedObjectException) {
            return new DamagedObjectException(one.getMessage() + "; " + other.getMessage());
        }
        return one instanceof DamagedObjectException || other instanceof ColdObjectException ? other : one;
    }

    /**
     * Of one store alone.
     *
     * @throws DamagedObjectException if the store does not have it
     * @throws IOException if the store does not answer
     */
    public static StoredObject open(long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store)
            throws IOException, FsException {
        return store.open(find(ino, file, released(ino, file, state, store), store, _ -> true));
    }

    private static Place find(
            long ino, VolumeFile file, Released state, ArchiveStore store, Predicate<ObjectName> contents)
            throws IOException, FsException {
        ArchiveRecord record = ArchiveRecord.of(ino, file, store);
        if (record != null && record.object().version() == state.version()) {
            return record.place();
        }
        // a packed store would have to be searched as a whole
        Place found = record == null && store.isPacked() ? null : store.find(ino, state.version(), contents);
        if (found != null) {
            return found;
        }
        if (record != null && grewSince(record, state)) {
            return record.place();
        }
        throw new DamagedObjectException(
                record == null
                        ? "it has no record of this store"
                        : "its record is of version "
                                + Long.toUnsignedString(record.object().version())
                                + ", it is at " + Long.toUnsignedString(state.version())
                                + ": something else released it. If nothing but the agent releases files, 'scoutfs"
                                + " archive stage --accept-older' stages it");
    }

    private static boolean grewSince(ArchiveRecord record, Released state) {
        return isBefore(record.object().version(), state.version())
                && record.size() < state.size()
                && record.mtime().equals(state.mtime());
    }
}
