package org.scoutfs.archive.release;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.pool.Copy;
import org.scoutfs.archive.pool.CopyAccess;
import org.scoutfs.archive.pool.CopyReader;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.record.FileComparison;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * The last check before a file's contents exist only in its stores: each copy must be durable, be sound, and have the
 * same bytes as the file. A warm copy is read back, except for parts that were just staged from it. A cold copy is
 * checked by the server's checksum, without ordering a restore. A warm copy is also checked that way if its store has
 * that setting. Thread-safe.
 */
final class CopyCheck {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** How long the inspection of a pack stays valid for the other files in it. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The maximum number of parts that are examined ahead, to find a run of parts that have to be read. */
    private static final long RUN_PARTS = 128;

    private final ArchiveContext context;
    private final Volume volume;
    private final StoreSet stores;
    private final Map<ArchiveStore, Inspected> last = new ConcurrentHashMap<>();

    /**
     * The result of inspecting a durable object.
     *
     * @param accepted whether the server's checksum is accepted instead of reading the object back
     */
    record Inspected(ObjectStorage.Info object, boolean accepted, long nanos) {}

    /** Creates the check. After a stop request in the context, checks end early and prove nothing. */
    CopyCheck(ArchiveContext context) {
        this.context = context;
        this.volume = context.volume();
        this.stores = context.stores();
    }

    /**
     * Checks one copy. For a file that is partly offline, it reads only the parts that are about to be freed.
     *
     * @param freed the ranges to be freed, in ascending order; null for all that are online
     * @return the checksums of the copy; null if they were not read
     * @throws ObjectException if the copy is damaged, cannot be read, or cannot be made durable
     * @throws IOException if the store does not answer
     */
    @Nullable
    StoredObject requireSound(
            FileStatus file,
            ArchiveStore store,
            ArchiveRecord record,
            EarlyChecks early,
            @Nullable List<VolumeFile.Range> freed)
            throws FsException, IOException {
        Copy copy = new Copy(store, record.location());
        if (early.isSound(copy)) {
            return null;
        }
        stores.run(store, () -> store.requireTrusted(record.location()));
        Inspected object = inspectAndMakeDurable(store, record.location());
        boolean damaged = file.isDamaged(record);
        LongPredicate reads = part -> damaged || needsReading(copy, part, object);
        // Opening a copy with only one part already reads it, so open it only if that part needs reading.
        boolean opens = !object.object.cold() && (record.size() <= PART ? reads.test(0) : damaged || !object.accepted);
        StoredObject table = opens ? readBack(file, copy, freed, reads) : null;
        if (damaged && !context.isStopped()) {
            if (table == null || file.state().offline() > 0) {
                throw new DamagedObjectException("its copy in " + store.location()
                        + " was found damaged: 'scoutfs archive verify --repair' replaces it");
            }
            // Only a verification removes the note, after it has checked the copies that earlier states need.
            boolean _ = DamagedCopies.keepForStates(volume, store, file.ino());
        }
        return table;
    }

    /** Whether a part of a warm copy has to be read back. */
    boolean needsReading(Copy copy, long part, Inspected object) {
        return !object.accepted
                && !copy.store().staged().isFresh(copy.location(), part, object.object, context.nowSeconds());
    }

    /** Reads a copy back to verify it. Returns its checksums; null if it turns out to be cold. */
    private @Nullable StoredObject readBack(
            FileStatus file, Copy copy, @Nullable List<VolumeFile.Range> freed, LongPredicate reads)
            throws FsException, IOException {
        VolumeFile.State state = file.state();
        try (CopyReader object = stores.read(List.of(copy), CopyAccess.CHECK);
                Arena arena = Arena.ofConfined()) {
            if (object.size() != state.size()) {
                throw new DamagedObjectException("object " + copy.location().name() + " has " + object.size()
                        + " bytes of contents, but the file has " + state.size());
            }
            MemorySegment buffer = arena.allocate(Math.min(PART, object.size()));
            long part = 0;
            for (VolumeFile.Range range : rangesToCheck(file, freed)) {
                long end = Math.min(object.endPart(), (range.to() - 1) / PART + 1);
                part = Math.max(part, range.from() / PART);
                readParts(object, part, end, reads, buffer);
                part = Math.max(part, end);
            }
            return object.table();
        } catch (ColdObjectException e) {
            compareRefused(copy.store(), copy.location());
            return null;
        }
    }

    private void compareRefused(ArchiveStore store, CopyLocation location) throws IOException {
        last.remove(store);
        stores.run(store, () -> store.tables().compareRefused(location));
    }

    /** Reads back the parts of a range that {@code reads} selects and that are not holes. */
    private void readParts(CopyReader object, long first, long end, LongPredicate reads, MemorySegment buffer)
            throws IOException {
        long runEnd = first;
        for (long part = object.nextStored(first); part < end && !context.isStopped(); ) {
            for (runEnd = Math.max(runEnd, part); runEnd < end && runEnd - part < RUN_PARTS && reads.test(runEnd); ) {
                runEnd++;
            }
            if (runEnd > part) {
                object.expect(runEnd);
                object.readPart(part, buffer);
            }
            part = object.nextStored(part + 1);
        }
    }

    /**
     * Inspects the object that holds a copy, and makes it durable. The result for a pack is cached for a few seconds.
     */
    Inspected inspectAndMakeDurable(ArchiveStore store, CopyLocation location) throws IOException {
        Inspected known = last.get(store);
        CopyLocation.Part part = location.in();
        if (known != null
                && part != null
                && part.isInPack()
                && part.object().equals(known.object.name())
                && part.offset() + part.bytes() <= known.object.bytes()
                && context.clock().nanoTime() - known.nanos < PACK_NANOS) {
            return known;
        }
        boolean accepts = stores.acceptsChecksum(store);
        Inspected inspected = stores.call(store, () -> {
            ObjectStorage.Info found = store.inspect(location);
            store.makeDurable(found);
            boolean accepted = !found.cold() && accepts && store.tables().hasWrittenChecksum(found);
            if (!found.cold() && !accepted) {
                store.staged().refresh(context.nowSeconds());
            }
            return new Inspected(found, accepted, context.clock().nanoTime());
        });
        last.put(store, inspected);
        return inspected;
    }

    /**
     * Returns the ranges of a file that have to be checked. Offline parts need no check, because the release cannot
     * lose them.
     */
    private List<VolumeFile.Range> rangesToCheck(FileStatus file, @Nullable List<VolumeFile.Range> freed)
            throws FsException {
        long size = file.state().size();
        if (file.state().offline() == 0) {
            return List.of(new VolumeFile.Range(0, size));
        }
        if (freed != null) {
            return freed;
        }
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ)) {
            return open.online(0, size);
        }
    }

    /**
     * Compares the file with the checksums of a copy. Equal data versions do not prove equal bytes: a power failure can
     * leave unsynced bytes under the previous version, and the data device can damage them.
     *
     * @param table the checksums of the copy; null if they were not read yet
     * @return the first range that differs; null if none does
     */
    VolumeFile.@Nullable Range firstDifference(
            FileStatus status,
            ArchiveStore store,
            ArchiveRecord record,
            EarlyChecks early,
            @Nullable StoredObject table)
            throws FsException, IOException, InterruptedException {
        // The online parts of a partly offline file need no comparison, because they were staged from this copy.
        if (status.state().offline() > 0 || early.isEqual(record)) {
            return null;
        }
        try (VolumeFile file = volume.open(status.ino(), Volume.Access.READ_DEVICE)) {
            // Stop if another process releases the file meanwhile, because the read would then wait for a recall.
            return FileComparison.firstDifference(
                    file,
                    () -> table != null ? table : stores.call(store, () -> store.openTable(record.location())),
                    record,
                    _ -> !context.isStopped() && file.state().offline() == 0);
        } catch (ColdObjectException e) {
            // Report no difference, because nothing can be compared: the copy is cold, and has no checksums outside
            // cold storage.
            compareRefused(store, record.location());
            return null;
        }
    }
}
