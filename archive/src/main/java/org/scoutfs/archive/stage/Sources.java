package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.OnTapeException;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.TapeObject;
import org.scoutfs.archive.store.TapeReader;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Finds the object that holds the contents of the offline blocks of a file, in the fastest store that works. It is
 * always found by the digest in one of the file's own records: number and version alone come again with other contents.
 *
 * <ol>
 *   <li>The record of the store, if it is of the version at which the blocks were released;
 *   <li>else the object with the digest of such a record of another store, where objects are named by digests;
 *   <li>else the record, if the file {@linkplain OfflineContents#grewSince has only grown}.
 * </ol>
 *
 * <p>A copy that turns out damaged is noted in its store, also if another store has a sound one. All threads.
 */
public final class Sources {
    private final Volume volume;
    private final List<ArchiveStore> stores;
    private final List<StoreSpeed> speeds;
    private final boolean acceptsOlder;
    private final TapeReader reader;

    /** An object, the store that it comes from, and the version of the file that it holds. */
    public record Source(StoreSpeed from, StoredObject object, long version) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            object.close();
        }
    }

    /**
     * @param acceptsOlder an administrator vouches that offline blocks without a record are those of an object with
     *     their number and version, or else of the last version that was archived
     */
    public Sources(Volume volume, List<ArchiveStore> stores, boolean acceptsOlder) {
        this.volume = volume;
        this.stores = List.copyOf(stores);
        this.speeds = stores.stream().map(StoreSpeed::new).toList();
        this.acceptsOlder = acceptsOlder;
        this.reader = TapeReader.NONE;
    }

    private Sources(Sources others, TapeReader reader) {
        this.volume = others.volume;
        this.stores = others.stores;
        this.speeds = others.speeds;
        this.acceptsOlder = others.acceptsOlder;
        this.reader = reader;
    }

    /** For the thread that has a cartridge in a drive. */
    Sources through(TapeReader tape) {
        return new Sources(this, tape);
    }

    /** Which contents the offline blocks of a file have. */
    public OfflineContents released(long ino, VolumeFile file, VolumeFile.State state) throws FsException, IOException {
        OfflineContents released = OfflineContents.of(ino, file, state, stores);
        OfflineContents archived = acceptsOlder ? OfflineContents.lastArchived(ino, file, state, stores) : null;
        if (archived == null || archived.version() == released.version()) {
            return released;
        }
        for (ArchiveStore store : stores) {
            if (store.search(ino, released.version()) != null) {
                return released;
            }
        }
        return archived;
    }

    /** Whether some store has a record of all that a file holds. */
    public boolean cover(long ino, VolumeFile file, VolumeFile.State state) throws FsException {
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            if (record != null && record.covers(state)) {
                return true;
            }
        }
        return false;
    }

    /** A file was staged: it is not to be released again soon. */
    void used(long ino, long seconds) {
        stores.forEach(store -> store.uses().add(ino, seconds));
    }

    public List<ArchiveStore> stores() {
        return stores;
    }

    /** All stores but some, the fastest first. Tape is last, unless its cartridge is loaded. */
    List<StoreSpeed> bestFirst(Set<StoreSpeed> not) {
        List<StoreSpeed> order = new ArrayList<>(speeds);
        order.removeAll(not);
        Map<StoreSpeed, Long> expected = new HashMap<>();
        order.forEach(store -> expected.put(store, store.expectedNanos()));
        order.sort(Comparator.comparingInt(this::rank).thenComparing(expected::get));
        return order;
    }

    private int rank(StoreSpeed of) {
        return !of.store().isTape() ? 0 : reader.reads(of.store().id()) ? -1 : 1;
    }

    /** Whether there is a store besides some. */
    boolean hasOthers(Set<StoreSpeed> than) {
        return !than.containsAll(speeds);
    }

    /**
     * Opens the object in the best store.
     *
     * @param not stores that have failed
     * @throws DamagedObjectException if no store has it
     * @throws ColdObjectException if no store has it warm; one restore is ordered then
     * @throws IOException if a store that may have it does not answer
     */
    Source open(long ino, VolumeFile file, OfflineContents contents, Set<StoreSpeed> not)
            throws IOException, FsException {
        @Nullable IOException why = null;
        Map<ArchiveStore, ColdObjectException> cold = new LinkedHashMap<>();
        for (StoreSpeed store : bestFirst(not)) {
            try {
                Place place = find(ino, file, contents, store.store());
                return new Source(
                        store, store.store().open(place, reader), place.name().version());
            } catch (ColdObjectException e) {
                cold.put(store.store(), e);
            } catch (IOException e) {
                why = why == null ? e : moreHopeful(why, e);
                failed(ino, file, contents, store, e);
            }
        }
        // in the order of the command line, so that each attempt orders the same restore
        for (ArchiveStore store : stores) {
            ColdObjectException object = cold.get(store);
            if (object != null) {
                store.storage().orderRestore(object.name());
                throw object;
            }
        }
        throw why == null ? new DamagedObjectException("no store has a sound copy") : why;
    }

    /**
     * As {@link #open(long, VolumeFile, OfflineContents, Set)}, in all stores but one.
     *
     * @throws OnTapeException if the best copy is on tape
     */
    public Source openElsewhere(long ino, VolumeFile file, OfflineContents contents, ArchiveStore not)
            throws IOException, FsException {
        Source source = open(
                ino,
                file,
                contents,
                speeds.stream().filter(store -> store.store() == not).collect(Collectors.toSet()));
        ArchiveStore from = source.from().store();
        if (from.isTape()) {
            source.close();
            Place place = find(ino, file, contents, from);
            throw new OnTapeException(from.id(), place, Objects.requireNonNull(TapeObject.origin(place)));
        }
        return source;
    }

    /** A store has failed to give contents. */
    void failed(long ino, VolumeFile file, OfflineContents contents, StoreSpeed store, IOException why)
            throws FsException {
        if (!(why instanceof DamagedObjectException)) {
            store.failed();
        }
        ArchiveRecord record = ArchiveRecord.of(ino, file, store.store());
        if (record != null && record.version() == contents.version()) {
            DamagedCopies.note(volume, store.store(), record, why);
        }
    }

    /** The failure that may still end well, and so lets programs go on waiting. */
    static IOException moreHopeful(IOException one, IOException other) {
        if (one instanceof DamagedObjectException && other instanceof DamagedObjectException) {
            return new DamagedObjectException(one.getMessage() + "; " + other.getMessage());
        }
        return one instanceof DamagedObjectException || other instanceof ColdObjectException ? other : one;
    }

    /**
     * Where one store has some contents of a file.
     *
     * @throws DamagedObjectException if no record says
     */
    public Place find(long ino, VolumeFile file, OfflineContents contents, ArchiveStore store)
            throws IOException, FsException {
        ArchiveRecord record = ArchiveRecord.of(ino, file, store);
        if (record != null && record.version() == contents.version()) {
            return record.place();
        }
        for (ArchiveStore other : store.recordName().equals(ArchiveStore.RECORD) ? stores : List.<ArchiveStore>of()) {
            ArchiveRecord theirs = ArchiveRecord.of(ino, file, other);
            if (theirs != null && theirs.version() == contents.version()) {
                return new Place(theirs.object(), null);
            }
        }
        Place vouched = acceptsOlder ? store.search(ino, contents.version()) : null;
        if (vouched != null) {
            return vouched;
        }
        if (record != null && contents.grewSince(record)) {
            return record.place();
        }
        throw new DamagedObjectException(
                record == null
                        ? "it has no record of this store"
                        : "its record is of version " + Long.toUnsignedString(record.version()) + ", it is at "
                                + Long.toUnsignedString(contents.version())
                                + ": something else released it. If nothing but the agent releases files, 'scoutfs"
                                + " archive stage --accept-older' stages it");
    }
}
