package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.pool.CopyReader;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.GivenSum;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.record.Ownership;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Replaces lost and damaged copies in a store: by a spare object of that store, else from the volume if the file is
 * online, else from another store. Not thread-safe.
 */
final class Repairer {
    private final Volume volume;
    private final Sources sources;
    private final HostClock clock;
    private final LoadWaits loads;
    private final Staging staging;

    /** The stores that are known to be no fresh clones. */
    private final Set<ArchiveStore> proved = new HashSet<>();

    Repairer(Staging staging) {
        this.loads = new LoadWaits(staging);
        this.staging = staging;
        this.volume = staging.volume();
        this.sources = staging.sources();
        this.clock = staging.clock();
    }

    /**
     * Replaces the copy of a file in one store.
     *
     * @param former the text of the record whose copy was found damaged; no other record is replaced
     * @throws DamagedObjectException if there is no intact copy anywhere
     * @throws UnloadedException if the file has been requested from tape; call again later
     */
    void repair(long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store, @Nullable String former)
            throws IOException, FsException {
        if (Ownership.isOwner(volume, store) && !proved.contains(store)) {
            staging.context().stamps(store).prove();
            proved.add(store);
        }
        ArchiveRecord old = ArchiveRecord.parseIfOwn(former, ino, store);
        ArchiveRecord spare = old != null
                        && state.offline() > 0
                        && old.version()
                                == sources.releasedContents(ino, file, state).version()
                ? findSpare(store, old)
                : null;
        ArchiveRecord record = spare != null ? spare : copy(ino, file, state, store, old);
        // If this process has hung since it wrote the copy, prune may have removed it.
        store.checkUnreplaced();
        if (store.isMissing(record.location())
                || !file.replaceRecord(record.replacing(former, store, state.version()))) {
            throw new ChangedException();
        }
    }

    /**
     * Returns a record for another sound object with the same digest, as two hosts leave one if both copy a file; null
     * if there is none. {@link ListRebuilder} finds such copies in packs.
     */
    private static @Nullable ArchiveRecord findSpare(ArchiveStore store, ArchiveRecord damaged) throws IOException {
        for (CopyLocation spare : store.layout().spares(damaged.location())) {
            try (StoredObject object = store.open(spare)) {
                object.readAll();
                return damaged.at(spare);
            } catch (ObjectException e) {
                // This object has other contents, or cannot be read either.
            }
        }
        return null;
    }

    private ArchiveRecord copy(
            long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store, @Nullable ArchiveRecord old)
            throws IOException, FsException {
        Copier copier = new Copier(store, () -> false);
        String given = GivenSum.of(file.record(FileFacts.GIVEN_SUM));
        Copier.Copied copy;
        OfflineContents contents = new OfflineContents(state.version(), state.size(), state.mtime());
        long size = state.size();
        if (state.offline() == 0) {
            loads.arrived(ino);
            copy = copier.copy(Copier.version(ino, state), file, true, GivenSum.isSum(given));
        } else {
            // The new copy keeps the data version of the released contents, although online blocks of the file may have
            // changed since.
            contents = sources.releasedContents(ino, file, state);
            try (CopyReader source = sources.openElsewhere(ino, file, contents, store)) {
                size = source.size();
                try {
                    copy = copier.copy(ino, source, contents.mtime(), state);
                } catch (Copier.SourceException e) {
                    if (!(e.why() instanceof DamagedObjectException)) {
                        throw e;
                    }
                    // The damaged copy itself may have the parts that are damaged in the others.
                    try (CopyReader all = staging.openAll(ino, file, contents)) {
                        copy = copier.copy(ino, all, contents.mtime(), state);
                    }
                }
            } catch (UnloadedException e) {
                loads.request(ino, e);
                throw e;
            } catch (Copier.SourceException e) {
                throw e.why();
            }
        }
        if (copy == null) {
            throw new ChangedException();
        }
        ArchiveRecord record = new ArchiveRecord(
                store.id(),
                copy.location(),
                size,
                contents.mtime(),
                clock.wallTime().seconds());
        return withSums(record, copy.sha256(), old);
    }

    /**
     * Returns the new record with its checksums. Throws if the same data version now has another SHA-256: the contents
     * have then decayed on the data device, and must not replace the recorded ones.
     */
    private ArchiveRecord withSums(ArchiveRecord record, String sha256, @Nullable ArchiveRecord old)
            throws FsException, DamagedObjectException {
        if (old == null || old.version() != record.version() || old.sha256().isEmpty()) {
            return record.withSums(sha256, earlierSum(record));
        }
        if (!sha256.isEmpty() && !sha256.equals(old.sha256())) {
            throw new DamagedObjectException("the file has the SHA-256 " + sha256 + " now, and had " + old.sha256()
                    + " when it was archived; to archive it as it is, replace it with a copy of itself");
        }
        return record.withSums(old.sha256(), old.earlierSum());
    }

    private String earlierSum(ArchiveRecord record) throws FsException {
        List<FileFacts> facts =
                volume.indexes().facts(List.of(record.object().ino()), false, VolumeIndexes.Failed.THROW);
        return facts.isEmpty() ? "" : GivenSum.earlier(facts.getFirst(), record.version());
    }

    /** The file or its record has changed meanwhile, so the file has to be verified again. */
    static final class ChangedException extends IOException {
        private static final long serialVersionUID = 1L;
    }
}
