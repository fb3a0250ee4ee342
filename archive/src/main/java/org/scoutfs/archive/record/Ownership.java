package org.scoutfs.archive.record;

import java.util.HexFormat;
import java.util.List;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Which volume may do what with a store. */
public final class Ownership {
    /**
     * An attribute of the root directory, with the id of a store behind it: the volume was restored from that store.
     */
    private static final String READER = CatalogKeeper.ROOT_MARKS + "reader.";

    /** An attribute of the root directory: the fsid of the volume in whose place this one was restored. */
    private static final String REPLACES = CatalogKeeper.ROOT_MARKS + "replaces";

    private Ownership() {}

    /** Lets a restored volume adopt the stores that cannot be given to it now. */
    public static void markSuccessor(Volume volume, long formerFsid) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(REPLACES, HexFormat.of().toHexDigits(formerFsid));
        }
        volume.sync();
    }

    /** Whether a store still belongs to the volume in whose place this one was restored. */
    public static boolean isSuccessor(Volume volume, ArchiveStore store) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return HexFormat.of().toHexDigits(store.fsid()).equals(root.record(REPLACES));
        }
    }

    /**
     * Whether a store was missing when its volume was restored, and has not been adopted since. One that the restore
     * could read but not write is only lent.
     */
    public static boolean awaitsAdoption(Volume volume, ArchiveStore store) throws FsException {
        if (isOwner(volume, store) || !isSuccessor(volume, store)) {
            return false;
        }
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return root.record(attribute(store)) == null;
        }
    }

    /** Says what to do about a store that {@link #awaitsAdoption}. */
    public static String adoptionText(ArchiveStore store) {
        return "the store " + store.location() + " still belongs to the volume that this one has replaced, and gets"
                + " no copies: run 'scoutfs archive adopt'";
    }

    private static String attribute(ArchiveStore store) {
        return READER + HexFormat.of().toHexDigits(store.id());
    }

    /** Lets a volume stage from a store without writing to the store, which may be read-only. */
    public static void allowReading(Volume volume, ArchiveStore store) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(attribute(store), "yes");
        }
    }

    /** Whether agents of a volume archive into a store. */
    public static boolean isOwner(Volume volume, ArchiveStore store) {
        return volume.fsid() == store.fsid();
    }

    /** A store may also be lent to a volume: then files are only staged from it. */
    public static void requireReader(Volume volume, String mountPath, ArchiveStore store) throws FsException {
        if (isOwner(volume, store) || store.isReadBy(volume.fsid())) {
            return;
        }
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            if (root.record(attribute(store)) == null) {
                throw new FsException(
                        Errno.EINVAL,
                        "the store %s belongs to the volume with fsid %016x, at %s is %016x: name the store of this volume"
                                .formatted(store.location(), store.fsid(), mountPath, volume.fsid()));
            }
        }
    }

    /** For what changes stores. */
    public static void requireOwner(Volume volume, List<ArchiveStore> stores) throws FsException {
        for (ArchiveStore store : stores) {
            if (awaitsAdoption(volume, store)) {
                throw new FsException(Errno.EPERM, adoptionText(store));
            } else if (!isOwner(volume, store)) {
                throw new FsException(
                        Errno.EPERM,
                        "the store %s is only lent to this volume, for a drill; it belongs to that with fsid %016x"
                                .formatted(store.location(), store.fsid()));
            }
        }
    }
}
