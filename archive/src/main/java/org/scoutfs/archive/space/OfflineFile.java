package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.OfflineContents;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;

/**
 * A file to stage, and the way to its copies. A copy is always identified by the digest in one of the file's own
 * records, because the same inode number and data version can recur with other contents.
 *
 * <p>The record has the copies that the file's facts named. They serve to plan and order the work, and to read a simple
 * file, whose data version the volume checks. Any other file is read with {@link #open}, which looks at its present
 * records.
 *
 * @param bytes the offline bytes, in whole blocks
 * @param simple whether the file is small, wholly offline, and archived at its present version, so that it can be
 *     staged in a batch
 * @param copies the copies of any data version, in the order of the stores
 * @param archivedSeconds the Unix time at which the first of these copies was made
 * @param user for whom it is staged; {@link Event#NOBODY} if no user has asked
 */
public record OfflineFile(long ino, long bytes, boolean simple, List<Copy> copies, long archivedSeconds, long user) {
    /** Sorts files into the order in which their copies were written to the store. */
    static final Comparator<OfflineFile> STORE_ORDER = Comparator.comparingLong(OfflineFile::archivedSeconds)
            .thenComparing(OfflineFile::objects)
            .thenComparingLong(OfflineFile::ino);

    static boolean isOffline(FileFacts file) {
        return file.stat().isRegular() && file.stat().offlineBlocks() > 0;
    }

    /** Returns a placeholder for a file whose facts were not read. */
    static OfflineFile unknown(long ino) {
        return new OfflineFile(ino, 0, false, List.of(), 0, Event.NOBODY);
    }

    /** Returns this file as one that the program of a user needs. */
    OfflineFile readBy(int uid) {
        return new OfflineFile(ino, bytes, simple, copies, archivedSeconds, Integer.toUnsignedLong(uid));
    }

    static OfflineFile of(FileFacts file, List<ArchiveStore> stores) {
        FileStat stat = file.stat();
        List<Copy> present = new ArrayList<>();
        List<Copy> earlier = new ArrayList<>();
        long seconds = 0;
        for (ArchiveStore store : stores) {
            ArchiveRecord record = ArchiveRecord.of(file, store);
            if (record != null) {
                boolean covers = record.covers(VolumeFile.State.of(file));
                seconds = present.isEmpty() && (covers || earlier.isEmpty()) ? record.archivedSeconds() : seconds;
                (covers ? present : earlier).add(new Copy(store, record.location()));
            }
        }
        boolean simple = !present.isEmpty()
                && stat.isRegular()
                && stat.size() <= PackWriter.FILE_BYTES
                && StagedFile.isWhollyOffline(stat.size(), stat.onlineBlocks(), stat.offlineBlocks());
        return new OfflineFile(
                file.ino(),
                stat.offlineBlocks() * VolumeFile.BLOCK,
                simple,
                List.copyOf(present.isEmpty() ? earlier : present),
                seconds,
                RequestMarks.asker(file, IndexMark.Kind.STAGE));
    }

    public @Nullable CopyLocation locationIn(ArchiveStore store) {
        for (Copy copy : copies) {
            if (copy.store().id() == store.id()) {
                return copy.location();
            }
        }
        return null;
    }

    /** Returns a key that is the same for files whose copies are in the same objects. */
    String objects() {
        if (copies.size() == 1) {
            return copies.getFirst().location().object();
        }
        return copies.isEmpty()
                ? "inode " + Long.toUnsignedString(ino)
                : String.join(
                        " ",
                        copies.stream().map(copy -> copy.location().object()).toList());
    }

    /** Returns the stores from which the file may be staged: those with a copy, or all if no copy is known. */
    List<ArchiveStore> stores(StoreSet all) {
        return copies.isEmpty() ? all.all() : copies.stream().map(Copy::store).toList();
    }

    /**
     * Returns the item of a {@linkplain #simple simple} file. It has only the copies that the file's records named when
     * it was queued, so their damage does not yet show that the file is lost.
     */
    public BatchReader.Item item(Volume volume) {
        return new BatchReader.Item(copies, bytes, null, (copy, damage) -> noteDamage(volume, ino, copy, damage));
    }

    /** Notes a damaged copy, even if another store has a sound one. */
    private static void noteDamage(Volume volume, long ino, Copy copy, DamagedObjectException damage) {
        try (VolumeFile open = volume.open(ino, Volume.Access.READ)) {
            ArchiveRecord record = ArchiveRecord.of(ino, open, copy.store());
            if (record != null && record.location().equals(copy.location())) {
                DamagedCopies.note(volume, copy.store(), record, damage);
            }
        } catch (FsException e) {
            // The file is gone, or the volume has failed. The next read of the copy meets the damage again.
        }
    }

    /** Returns which contents the offline blocks of a file had when they were released, or are vouched to have had. */
    static OfflineContents contents(Staging staging, long ino, VolumeFile file, VolumeFile.State state)
            throws FsException, IOException {
        OfflineContents released = OfflineContents.of(ino, file, state, staging.stores.all());
        OfflineContents archived =
                staging.acceptsOlder ? OfflineContents.lastArchived(ino, file, state, staging.stores.all()) : null;
        if (archived == null || archived.version() == released.version()) {
            return released;
        }
        for (ArchiveStore store : staging.stores.all()) {
            if (store.search(ino, released.version()) != null) {
                return released;
            }
        }
        return archived;
    }

    /**
     * Opens a reader for the given contents of a file. It takes from each store the copy in its record, if that has
     * their data version, or if the file {@linkplain OfflineContents#grewSince has only grown}. If that finds nothing,
     * it asks the tables of the stores for the records of stores that are not in use. A file has no other record after
     * the volume went back to a snapshot from before a retirement.
     *
     * @throws IOException what {@link Read.Failed} describes
     */
    static CopyReader open(
            Staging staging, long ino, VolumeFile file, OfflineContents contents, List<ArchiveStore> from)
            throws IOException, FsException {
        StoreSet stores = staging.stores;
        List<Copy> copies = new ArrayList<>();
        Set<String> reasons = new LinkedHashSet<>();
        for (ArchiveStore store : from) {
            ArchiveRecord record = ArchiveRecord.of(ino, file, store);
            boolean exact = record != null && record.version() == contents.version();
            try {
                CopyLocation vouched = staging.acceptsOlder && !exact ? store.search(ino, contents.version()) : null;
                if (vouched != null) {
                    copies.add(new Copy(store, vouched));
                } else if (record != null && (exact || contents.grewSince(record))) {
                    copies.add(new Copy(store, record.location()));
                } else {
                    reasons.add(whyUnfit(record, contents));
                }
            } catch (DamagedObjectException e) {
                reasons.add(Reason.of(e));
            }
        }
        if (copies.isEmpty()) {
            copies.addAll(inherited(stores, ino, file, contents));
        }
        IOException absent = whyStoreAbsent(stores, ino, file);
        if (copies.isEmpty()) {
            throw absent != null ? absent : noCopy(stores, ino, file, reasons);
        }
        return new CopyReader(
                stores,
                copies,
                absent,
                (copy, damage) -> noteDamage(staging.volume, ino, copy, damage),
                staging.access,
                null);
    }

    private static String whyUnfit(@Nullable ArchiveRecord record, OfflineContents contents) {
        return record == null
                ? "it has no record of this store"
                : "its copy has data version " + Long.toUnsignedString(record.version())
                        + ", but its offline contents have data version "
                        + Long.toUnsignedString(contents.version())
                        + ": something else released it. If nothing but the agent releases files, 'scoutfs"
                        + " archive stage --accept-older' stages the older copy";
    }

    /** Asks the stores themselves, because the settings may have gone back too, and then name no heir. */
    private static List<Copy> inherited(StoreSet stores, long ino, VolumeFile file, OfflineContents contents)
            throws FsException, IOException {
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
    private static @Nullable IOException whyStoreAbsent(StoreSet stores, long ino, VolumeFile file) throws FsException {
        for (StoreSet.Missing store : stores.missing()) {
            if (store.id() == 0 || record(ino, file, store.id()) != null) {
                return new IOException(Reason.of(store.why()));
            }
        }
        return null;
    }

    private static DamagedObjectException noCopy(StoreSet stores, long ino, VolumeFile file, Set<String> reasons)
            throws FsException {
        for (KnownStore store : stores.settings().stores()) {
            if (!store.state().isUsable() && record(ino, file, store.id()) != null) {
                return new DamagedObjectException("no store in use has it; a copy is in the store " + store.shown()
                        + ", which is " + store.state().word()
                        + "; to use that store again, run 'scoutfs archive store accept " + store.name() + "'");
            }
        }
        return new DamagedObjectException(reasons.isEmpty() ? "no store has a sound copy" : String.join("; ", reasons));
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

    /**
     * Notes that a part was just read for staging, so that a release soon afterwards need not download it again.
     *
     * @param logsDamage whether to log it if the reader has avoided a damaged copy
     * @return the copy that the part came from
     */
    static Copy noteRead(Staging staging, long ino, CopyReader source, long part, boolean logsDamage) {
        Copy from = Objects.requireNonNull(source.last());
        if (from.store().storage().isRemote()) {
            from.store()
                    .staged()
                    .add(from.location(), part, staging.clock.wallTime().seconds());
        }
        DamagedObjectException avoided = source.lastDamage();
        if (avoided != null && logsDamage) {
            staging.log.problem(
                    "a copy of " + staging.volume.name(ino) + " is damaged, so another store is used; 'scoutfs archive"
                            + " verify --repair' replaces it: " + Reason.of(avoided));
        }
        return from;
    }

    /** Notes from which copies files are staged. With one store, that matters to their next release only on tape. */
    static void markRecalled(Staging staging, List<Copy> sources) throws FsException {
        StoreSet stores = staging.stores;
        if (stores.all().size() + stores.missing().size() > 1
                || stores.settings().stores().size() > 1
                || sources.stream().anyMatch(copy -> copy.store().layout().needsDrives())) {
            // Without the mark, a file only stays online for longer.
            staging.indexes.change(sources.stream().map(Copy::recallMark).toList(), (_, _) -> {});
        }
    }
}
