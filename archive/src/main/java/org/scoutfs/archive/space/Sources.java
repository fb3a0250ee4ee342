package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Finds the copies that hold the contents of a file's offline blocks. A copy is always identified by the digest in one
 * of the file's own records, because the same inode number and data version can recur with other contents. In each
 * store it uses:
 *
 * <ol>
 *   <li>the object in that store's record, if it has the data version at which the blocks were released;
 *   <li>else the object in that store's record, if the file {@linkplain OfflineContents#grewSince has only grown}.
 * </ol>
 *
 * <p>If that finds nothing, it asks the tables of the stores for the records of stores that are not in use. A file has
 * no other record after the volume went back to a snapshot from before a retirement.
 *
 * <p>A copy that turns out to be damaged is noted, even if another store has a sound one. Thread-safe.
 */
public final class Sources {
    private final Volume volume;
    private final StoreSet stores;
    private final boolean acceptsOlder;

    /**
     * Creates the finder.
     *
     * @param acceptsOlder whether an administrator vouches that offline blocks without a record have the contents of an
     *     object with their inode number and data version, or else of the last archived version
     */
    Sources(ArchiveContext context, boolean acceptsOlder) {
        this.volume = context.volume();
        this.stores = context.stores();
        this.acceptsOlder = acceptsOlder;
    }

    /** Returns which version of the contents the offline blocks of a file had when they were released. */
    public OfflineContents releasedContents(long ino, VolumeFile file, VolumeFile.State state)
            throws FsException, IOException {
        OfflineContents released = OfflineContents.of(ino, file, state, stores.all());
        OfflineContents archived = acceptsOlder ? OfflineContents.lastArchived(ino, file, state, stores.all()) : null;
        if (archived == null || archived.version() == released.version()) {
            return released;
        }
        for (ArchiveStore store : stores.all()) {
            if (store.search(ino, released.version()) != null) {
                return released;
            }
        }
        return archived;
    }

    /**
     * Opens a reader for the given contents of a file, from any store. It fails in the same ways as a read of a
     * {@link CopyReader}.
     */
    CopyReader open(long ino, VolumeFile file, OfflineContents contents, CopyAccess access)
            throws IOException, FsException {
        return open(ino, file, contents, access, stores.all());
    }

    /**
     * Opens a reader for the given contents from all stores except {@code not}, in order to copy them into that store.
     * That store itself is read only for what it has inherited. It does not wait for stores that are down.
     *
     * @throws UnloadedException if the copy is on tape, so that the file has to be staged first
     */
    public CopyReader openElsewhere(long ino, VolumeFile file, OfflineContents contents, ArchiveStore not)
            throws IOException, FsException {
        List<ArchiveStore> others =
                stores.all().stream().filter(store -> store.id() != not.id()).toList();
        CopyReader reader = open(ino, file, contents, CopyAccess.BACKGROUND, others);
        try {
            reader.requireLoaded();
            return reader;
        } catch (IOException e) {
            reader.close();
            throw e;
        }
    }

    private CopyReader open(
            long ino, VolumeFile file, OfflineContents contents, CopyAccess access, List<ArchiveStore> from)
            throws IOException, FsException {
        List<Copy> copies = new ArrayList<>();
        Map<Copy, ArchiveRecord> records = new HashMap<>();
        Set<String> reasons = new LinkedHashSet<>();
        for (ArchiveStore store : from) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            try {
                copies.add(new Copy(store, find(ino, contents, store, record)));
            } catch (DamagedObjectException e) {
                reasons.add(Reason.of(e));
                continue;
            }
            if (record != null && record.version() == contents.version()) {
                records.put(copies.getLast(), record);
            }
        }
        if (copies.isEmpty()) {
            copies.addAll(inherited(ino, file, contents));
        }
        IOException absent = whyStoreAbsent(ino, file);
        if (copies.isEmpty()) {
            throw absent != null ? absent : noCopy(ino, file, reasons);
        }
        BatchReader.Item item = new BatchReader.Item(copies, contents.size(), absent, (copy, damage) -> {
            ArchiveRecord record = records.get(copy);
            if (record != null) {
                DamagedCopies.note(volume, copy.store(), record, damage);
            }
        });
        return stores.read(item, access);
    }

    /**
     * Returns the item for a file that is {@linkplain OfflineFile#simple simple}. It has only the copies that the
     * file's records named when it was queued, so their damage does not yet show that the file is lost.
     */
    public BatchReader.Item item(OfflineFile file) {
        return new BatchReader.Item(file.copies(), file.bytes(), null, (copy, damage) -> {
            try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ)) {
                ArchiveRecord record = ArchiveRecord.of(file.ino(), open, copy.store());
                if (record != null && record.location().equals(copy.location())) {
                    DamagedCopies.note(volume, copy.store(), record, damage);
                }
            } catch (FsException e) {
                // The file is gone, or the volume has failed. The next read of the copy meets the damage again.
            }
        });
    }

    /** Asks the stores themselves, because the settings may have gone back too, and then name no heir. */
    private List<Copy> inherited(long ino, VolumeFile file, OfflineContents contents) throws FsException, IOException {
        List<Copy> copies = new ArrayList<>();
        for (KnownStore former : stores.settings().stores()) {
            ArchiveRecord record = stores.store(former.id()) == null ? record(ino, file, former.id()) : null;
            if (record == null || record.version() != contents.version()) {
                continue;
            }
            for (ArchiveRecord held : stores.holders(record)) {
                copies.add(new Copy(Objects.requireNonNull(stores.store(held.store())), held.location()));
            }
        }
        return copies;
    }

    /** Returns why a store that may have the file is not open; null if there is no such store. */
    private @Nullable IOException whyStoreAbsent(long ino, VolumeFile file) throws FsException {
        for (StoreSet.Missing store : stores.missing()) {
            if (store.id() == 0 || record(ino, file, store.id()) != null) {
                return new IOException(Reason.of(store.why()));
            }
        }
        return null;
    }

    private static @Nullable ArchiveRecord record(long ino, VolumeFile file, long store) throws FsException {
        for (String name : List.of(ArchiveRecord.name(store), ArchiveStore.RECORD)) {
            ArchiveRecord record = ArchiveRecord.parse(file.record(name));
            if (record != null && record.isFor(ino, store)) {
                return record;
            }
        }
        return null;
    }

    private DamagedObjectException noCopy(long ino, VolumeFile file, Set<String> reasons) throws FsException {
        for (KnownStore store : stores.settings().stores()) {
            if (!store.state().isUsable() && record(ino, file, store.id()) != null) {
                return new DamagedObjectException(
                        "no store in use has it; a copy is in the store " + store.shown() + ", which is "
                                + store.state().word() + "; to use that store again, run 'scoutfs archive store add'");
            }
        }
        return new DamagedObjectException(reasons.isEmpty() ? "no store has a sound copy" : String.join("; ", reasons));
    }

    /**
     * Returns the location of the given contents of a file in one store.
     *
     * @throws DamagedObjectException if no record leads to them
     */
    private CopyLocation find(long ino, OfflineContents contents, ArchiveStore store, @Nullable ArchiveRecord record)
            throws IOException, FsException {
        if (record != null && record.version() == contents.version()) {
            return record.location();
        }

        CopyLocation vouched = acceptsOlder ? store.search(ino, contents.version()) : null;
        if (vouched != null) {
            return vouched;
        }
        if (record != null && contents.grewSince(record)) {
            return record.location();
        }
        throw new DamagedObjectException(
                record == null
                        ? "it has no record of this store"
                        : "its copy has data version " + Long.toUnsignedString(record.version())
                                + ", but its offline contents have data version "
                                + Long.toUnsignedString(contents.version())
                                + ": something else released it. If nothing but the agent releases files, 'scoutfs"
                                + " archive stage --accept-older' stages the older copy");
    }
}
