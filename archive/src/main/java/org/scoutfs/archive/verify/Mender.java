package org.scoutfs.archive.verify;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.host.HostClock;

/**
 * Makes lost and damaged copies in a store anew: from the volume if the file is online, else from another store. One
 * thread.
 */
public final class Mender {
    private final List<ArchiveStore> stores;
    private final HostClock clock;

    public Mender(List<ArchiveStore> stores, HostClock clock) {
        this.stores = List.copyOf(stores);
        this.clock = clock;
    }

    /**
     * Replaces the copy of a file in one store.
     *
     * @throws DamagedObjectException if there is no sound copy anywhere
     */
    void mend(long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store) throws IOException, FsException {
        ArchiveRecord record = state.offline() == 0
                ? copyFromVolume(ino, file, state, store)
                : copyFromOthers(ino, file, state, store);
        if (record == null || file.state().version() != state.version()) {
            throw new DamagedObjectException("it has changed meanwhile; the agent archives it again");
        }
        file.setRecord(store.recordName(), record.text());
    }

    private @Nullable ArchiveRecord copyFromVolume(
            long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store) throws IOException, FsException {
        Place place = new Copier(store, () -> false).copy(ino, file, state);
        return place == null ? null : new ArchiveRecord(store, place, state, clock);
    }

    /** The copy keeps its version: the file may have changed since, in blocks that are online. */
    private ArchiveRecord copyFromOthers(long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store)
            throws IOException, FsException {
        Sources sources = new Sources(stores);
        Sources.Released released = sources.released(ino, file, state);
        try (Sources.Source source = sources.openElsewhere(ino, file, released, store);
                Arena arena = Arena.ofConfined()) {
            StoredObject object = source.object();
            Place place = copy(object, version(ino, released.mtime(), source), store, arena);
            return new ArchiveRecord(
                    store.id(),
                    place,
                    object.size(),
                    released.mtime(),
                    clock.wallTime().seconds());
        }
    }

    private static FileVersion version(long ino, Timespec mtime, Sources.Source source) {
        StoredObject object = source.object();
        long holes = 0;
        for (long part = 0; part < object.endPart(); ) {
            long stored = object.nextStored(part);
            holes += (stored - part) * ArchiveStore.PART_BYTES;
            part = stored + 1;
        }
        return new FileVersion(ino, source.version(), object.size(), holes, mtime);
    }

    private static Place copy(StoredObject object, FileVersion version, ArchiveStore store, Arena arena)
            throws IOException {
        MemorySegment buffer = arena.allocate(ArchiveStore.PART_BYTES);
        try (ObjectWriter writer = store.write(version)) {
            for (long part = 0; part < object.endPart(); part++) {
                long stored = object.nextStored(part);
                if (stored > part) {
                    writer.hole(
                            Math.min(stored * ArchiveStore.PART_BYTES, object.size()) - part * ArchiveStore.PART_BYTES);
                    part = stored;
                }
                if (part < object.endPart()) {
                    writer.part(object.readPart(part, buffer));
                }
            }
            return writer.finish();
        }
    }
}
