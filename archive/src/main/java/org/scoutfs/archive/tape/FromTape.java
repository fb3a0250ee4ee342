package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.PlaceInUseException;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.scsi.ScsiBus;

/** Runs a rebuild inside a command, which opens the devices and takes the stores' locks itself. */
public final class FromTape {
    private FromTape() {}

    /**
     * Returns whether a place is a tape store whose lock another process holds. That process then has the drives too.
     */
    public static boolean hasAgent(ObjectStorage storage) throws IOException {
        return WarmPlace.find(storage) != null
                && storage.info(NewStore.HEADER) != null
                && storage.isLocked(ArchiveStore.LOCK);
    }

    /**
     * Rebuilds warm places from the cartridges in a library.
     *
     * @param ids see {@link Assignment#of}
     * @param device a device of the library, or null for the only library of this host
     */
    public static void rebuild(
            List<ObjectStorage> storages,
            List<String> ids,
            Scope scope,
            @Nullable String device,
            TapeAccess access,
            Host host,
            Rebuild.Watch watch)
            throws FsException, IOException {
        for (ObjectStorage storage : storages) {
            // Rejects an unsuitable place before any tape moves.
            WarmPlace _ = WarmPlace.find(storage);
        }
        ScsiBus bus = access.bus().get();
        String id = Library.find(bus, device);
        List<ObjectStorage.Held> locks = new ArrayList<>();
        try (Library library = Library.open(bus, id, host, watch::line)) {
            Rebuild rebuild = new Rebuild(library, library.drives(), host, scope, watch);
            List<WarmPlace> places = Assignment.of(storages, ids, rebuild);
            for (WarmPlace place : places) {
                ObjectStorage.Held lock = place.storage.tryLock(ArchiveStore.LOCK);
                if (lock == null) {
                    throw new PlaceInUseException("an agent or another command is at work on "
                            + place.storage.location() + ": wait for it, or stop it");
                }
                locks.add(lock);
            }
            rebuild.run(places, access.hostName().get(), id);
        } finally {
            for (ObjectStorage.Held lock : locks) {
                lock.close();
            }
        }
    }
}
