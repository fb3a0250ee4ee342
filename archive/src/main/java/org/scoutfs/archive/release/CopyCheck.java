package org.scoutfs.archive.release;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.FileComparison;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.stores.CopyAccess;
import org.scoutfs.archive.stores.CopyReader;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * The last check before the contents of a file are only in its stores: each copy is durable, is sound, and has the
 * bytes that the file has. A warm copy is read back. A cold one is compared by the server's checksum, and no restore is
 * ordered. One thread.
 */
final class CopyCheck {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** How long the answer about a pack is good for its other files. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final Map<ArchiveStore, Inspected> last = new HashMap<>();

    private record Inspected(ObjectStorage.Info object, long nanos) {}

    /** When the context stops, checks end early and prove nothing. */
    CopyCheck(ArchiveContext context) {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
    }

    /**
     * Checks one copy.
     *
     * @throws ObjectException if it is damaged, cannot be read, or cannot be made durable
     * @throws IOException if the store does not answer
     */
    void requireSound(FileStatus file, ArchiveStore store, ArchiveRecord record, SmallReadBack read)
            throws FsException, IOException {
        Copy copy = new Copy(store, record.place());
        boolean readBack = read.isSound(copy);
        if (!readBack) {
            stores.run(store, () -> store.requireTrusted(record.place()));
            readBack = !durable(store, record.place()).cold() && readBack(file, copy);
        }
        if (file.isDamaged(record) && !context.isStopped()) {
            if (!readBack) {
                throw new DamagedObjectException("its copy in " + store.location()
                        + " was found damaged: 'scoutfs archive verify --repair' replaces it");
            }
            DamagedCopies.clear(volume, store, file.ino());
        }
    }

    /** Returns false if the copy has become cold. */
    private boolean readBack(FileStatus file, Copy copy) throws FsException, IOException {
        VolumeFile.State state = file.state();
        try (CopyReader object = stores.read(List.of(copy), CopyAccess.CHECK);
                VolumeFile open = state.offline() == 0 ? null : volume.open(file.ino(), Volume.Access.READ);
                Arena arena = Arena.ofConfined()) {
            if (object.size() != state.size()) {
                throw new DamagedObjectException("object " + copy.place().name() + " has " + object.size()
                        + " bytes of contents, the file " + state.size());
            }
            MemorySegment buffer = arena.allocate(Math.min(PART, object.size()));
            for (long part = object.nextStored(0);
                    part < object.endPart() && !context.isStopped();
                    part = object.nextStored(part + 1)) {
                if (open == null || !isOffline(open, state, part)) {
                    object.readPart(part, buffer);
                }
            }
            return true;
        } catch (ColdObjectException e) {
            last.remove(copy.store());
            stores.call(copy.store(), () -> copy.store().inspect(copy.place()));
            return false;
        }
    }

    /** Makes the object of the storage durable that has some contents. */
    ObjectStorage.Info durable(ArchiveStore store, Place place) throws IOException {
        Inspected known = last.get(store);
        Place.Part part = place.in();
        if (known != null
                && part != null
                && part.isInPack()
                && part.object().equals(known.object.name())
                && part.offset() + part.bytes() <= known.object.bytes()
                && context.clock().nanoTime() - known.nanos < PACK_NANOS) {
            return known.object;
        }
        ObjectStorage.Info object = stores.call(store, () -> {
            ObjectStorage.Info found = store.inspect(place);
            store.makeDurable(found);
            return found;
        });
        last.put(store, new Inspected(object, context.clock().nanoTime()));
        return object;
    }

    /** The release loses nothing of a part that is offline already. */
    private static boolean isOffline(VolumeFile file, VolumeFile.State state, long part) throws FsException {
        long from = part * PART;
        long to = from + Math.min(PART, state.size() - from);
        return file.offline(from, to).stream()
                        .mapToLong(range -> range.to() - range.from())
                        .sum()
                == to - from;
    }

    /**
     * Compares the file with the checksums of a copy. The version does not prove that they are equal: a power failure
     * can leave unsynced bytes at the version before, and the data device can damage them.
     *
     * @return the first bytes that differ; null if none do
     */
    VolumeFile.@Nullable Range firstDifference(
            FileStatus status, ArchiveStore store, ArchiveRecord record, SmallReadBack read)
            throws FsException, IOException, InterruptedException {
        // What is online of a file that is partly offline was staged from this copy.
        if (status.state().offline() > 0 || read.isEqual(record)) {
            return null;
        }
        try (VolumeFile file = volume.open(status.ino(), Volume.Access.READ_DEVICE)) {
            // Reading what another process has released meanwhile would wait for a recall.
            return FileComparison.firstDifference(
                    file,
                    () -> stores.call(store, () -> store.openTable(record.place())),
                    record,
                    _ -> !context.isStopped() && file.state().offline() == 0);
        } catch (ColdObjectException e) {
            // The copy is of an earlier release, which kept no warm table.
            return null;
        }
    }
}
