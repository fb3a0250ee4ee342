package org.scoutfs.archive.verify;

import java.io.IOException;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.OfflineContents;
import org.scoutfs.archive.stage.Sources;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;

/**
 * Replaces lost and damaged copies in a store: from the volume if the file is online, else from another store. One
 * thread.
 */
final class Repairer {
    private final Volume volume;
    private final Sources sources;
    private final HostClock clock;

    Repairer(Volume volume, Sources sources, HostClock clock) {
        this.volume = volume;
        this.sources = sources;
        this.clock = clock;
    }

    /**
     * Replaces the copy of a file in one store.
     *
     * @throws DamagedObjectException if there is no sound copy anywhere
     */
    void repair(long ino, VolumeFile file, VolumeFile.State state, ArchiveStore store) throws IOException, FsException {
        Copier copier = new Copier(store, () -> false);
        Place place;
        OfflineContents contents = new OfflineContents(state.version(), state.size(), state.mtime());
        long size = state.size();
        if (state.offline() == 0) {
            place = copier.copy(ino, file, state);
        } else {
            // The copy keeps its version: the file may have changed since, in blocks that are online.
            contents = sources.released(ino, file, state);
            try (Sources.Source source = sources.openElsewhere(ino, file, contents, store)) {
                place = copier.copy(ino, source, contents.mtime());
                size = source.object().size();
            }
        }
        if (place == null
                || !new ArchiveRecord(
                                store.id(),
                                place,
                                size,
                                contents.mtime(),
                                clock.wallTime().seconds())
                        .setIn(volume, file, store, state.version())) {
            throw new DamagedObjectException("it has changed meanwhile; the agent archives it again");
        }
    }
}
