package org.scoutfs.archive.record;

import java.util.List;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Which volume may do what with a store. */
public final class Ownership {
    private Ownership() {}

    /** A store may also be lent to a volume: then files are only staged from it. */
    public static void requireReader(Volume volume, String mountPath, ArchiveStore store) throws FsException {
        if (volume.fsid() != store.fsid() && !store.isReadBy(volume.fsid())) {
            throw new FsException(
                    Errno.EINVAL,
                    "the store %s belongs to the volume with fsid %016x, at %s is %016x: name the store of this volume"
                            .formatted(store.location(), store.fsid(), mountPath, volume.fsid()));
        }
    }

    /** For what changes stores. */
    public static void requireOwner(Volume volume, List<ArchiveStore> stores) throws FsException {
        for (ArchiveStore store : stores) {
            if (volume.fsid() != store.fsid()) {
                throw new FsException(
                        Errno.EPERM,
                        "the store %s is only lent to this volume, for a drill; it belongs to that with fsid %016x"
                                .formatted(store.location(), store.fsid()));
            }
        }
    }
}
