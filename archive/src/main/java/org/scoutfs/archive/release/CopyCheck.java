package org.scoutfs.archive.release;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.FileComparison;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * The last check before a file's contents are only in its stores: each copy is durable, is sound, and has the bytes
 * that the file has. A warm copy is read back. A cold one is compared by the server's checksum, and no restore is
 * ordered. One thread.
 */
final class CopyCheck {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** How long the answer about a pack is good for its other files. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Volume volume;
    private final HostClock clock;
    private final BooleanSupplier stop;
    private final Map<ArchiveStore, Inspected> last = new HashMap<>();

    private record Inspected(ObjectStorage.Info object, long nanos) {}

    /** @param stop when true, checks end early and prove nothing */
    CopyCheck(Volume volume, HostClock clock, BooleanSupplier stop) {
        this.volume = volume;
        this.clock = clock;
        this.stop = stop;
    }

    /**
     * Checks one copy.
     *
     * @throws ObjectException if it is damaged, cannot be read, or cannot be made durable
     * @throws IOException if the store does not answer
     */
    void requireSound(VolumeFile file, VolumeFile.State state, ArchiveStore store, ArchiveRecord record)
            throws FsException, IOException {
        store.requireTrusted(record.place());
        if (durable(store, record.place()).cold()) {
            return;
        }
        try (StoredObject object = store.open(record.place());
                Arena arena = Arena.ofConfined()) {
            if (object.size() != state.size()) {
                throw new DamagedObjectException("object " + record.object() + " has " + object.size()
                        + " bytes of contents, the file " + state.size());
            }
            MemorySegment buffer = arena.allocate(Math.min(PART, object.size()));
            for (long part = object.nextStored(0);
                    part < object.endPart() && !stop.getAsBoolean();
                    part = object.nextStored(part + 1)) {
                if (!isOffline(file, state, part)) {
                    object.readPart(part, buffer);
                }
            }
        } catch (ColdObjectException e) {
            // it has become cold since
            last.remove(store);
            store.inspect(record.place());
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
                && clock.nanoTime() - known.nanos < PACK_NANOS) {
            return known.object;
        }
        ObjectStorage.Info object = store.inspect(place);
        store.makeDurable(object);
        last.put(store, new Inspected(object, clock.nanoTime()));
        return object;
    }

    /** The release loses nothing of a part that is offline already. */
    private static boolean isOffline(VolumeFile file, VolumeFile.State state, long part) throws FsException {
        if (state.offline() == 0) {
            return false;
        }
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
    VolumeFile.@Nullable Range firstDifference(VolumeFile.State state, ArchiveStore store, ArchiveRecord record)
            throws FsException, IOException, InterruptedException {
        if (state.offline() > 0) {
            // what is online was staged from this copy
            return null;
        }
        try (VolumeFile file = volume.open(record.object().ino(), Volume.Access.READ_DEVICE)) {
            // reading what another process has released meanwhile would wait for a recall
            return FileComparison.firstDifference(
                    file,
                    store,
                    record,
                    _ -> !stop.getAsBoolean() && file.state().offline() == 0);
        } catch (ColdObjectException e) {
            // of an earlier release, which kept no warm table
            return null;
        }
    }
}
