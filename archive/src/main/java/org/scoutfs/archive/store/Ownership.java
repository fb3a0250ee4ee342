package org.scoutfs.archive.store;

import java.util.HexFormat;
import java.util.List;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** Decides whether a volume may write to a store, only read it, or not use it at all. */
public final class Ownership {
    /** The owner of a retired store. */
    public static final long NO_VOLUME = 0;

    /**
     * The prefix of a root directory attribute that says that the volume was restored from a store. The store's id
     * follows it.
     */
    private static final String READER = CatalogKeeper.ROOT_MARKS + "reader.";

    /** The root directory attribute with the fsid of the volume that this restored volume replaces. */
    private static final String REPLACES = CatalogKeeper.ROOT_MARKS + "replaces";

    private Ownership() {}

    /**
     * Notes which volume a restored volume replaces, so that it can later adopt the stores that cannot be given to it
     * now.
     */
    public static void markSuccessor(Volume volume, long formerFsid) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(REPLACES, HexFormat.of().toHexDigits(formerFsid));
        }
        volume.sync();
    }

    /** Whether a store still belongs to the volume that this restored volume replaces. */
    public static boolean isSuccessor(Volume volume, ArchiveStore store) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return HexFormat.of().toHexDigits(store.fsid()).equals(root.record(REPLACES));
        }
    }

    /**
     * Whether a store was missing when its volume was restored, and still belongs to the replaced volume, until
     * {@code archive store accept} is run. False for a store that the restore could read but not write, which the
     * restored volume may only stage from.
     */
    public static boolean awaitsAdoption(Volume volume, ArchiveStore store) throws FsException {
        if (isOwner(volume, store) || !isSuccessor(volume, store)) {
            return false;
        }
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            return root.record(attribute(store)) == null;
        }
    }

    /** Returns the message that tells the administrator to adopt a store that still belongs to the replaced volume. */
    public static String adoptionText(ArchiveStore store) {
        return "the store " + store.location() + " still belongs to the volume that this one has replaced, and gets"
                + " no copies: run 'scoutfs archive store accept NAME'";
    }

    /** Returns the message for a volume that uses a retired store, because it has gone back to an earlier time. */
    public static String retiredText(ArchiveStore store) {
        return "the store " + store.location() + " was retired, but the volume is from before that: take the store back"
                + " with 'scoutfs archive store accept NAME', or add its heir with 'scoutfs archive store add'";
    }

    private static String attribute(ArchiveStore store) {
        return READER + HexFormat.of().toHexDigits(store.id());
    }

    /** Allows a volume to stage from a store. It notes that in the volume, because the store may be read-only. */
    public static void allowReading(Volume volume, ArchiveStore store) throws FsException {
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            root.setRecord(attribute(store), "yes");
        }
    }

    /** Whether the volume owns the store, so that its agents archive into it. */
    public static boolean isOwner(Volume volume, ArchiveStore store) {
        return volume.fsid() == store.fsid();
    }

    /** Checks that a volume may stage from a store: it owns the store, or the store is lent to it. */
    public static void requireReader(Volume volume, String mountPath, ArchiveStore store) throws FsException {
        if (isOwner(volume, store) || store.allowsReader(volume.fsid())) {
            return;
        }
        try (VolumeFile root = volume.open(Volume.ROOT, Volume.Access.READ)) {
            if (root.record(attribute(store)) == null) {
                throw new FsException(
                        Errno.EINVAL,
                        ("the store %s belongs to the volume with fsid %016x, but the volume at %s has fsid %016x:"
                                        + " name the store of this volume")
                                .formatted(store.location(), store.fsid(), mountPath, volume.fsid()));
            }
        }
    }

    /** Checks that a volume owns all these stores. Call it before changing them. */
    public static void requireOwner(Volume volume, List<ArchiveStore> stores) throws FsException {
        for (ArchiveStore store : stores) {
            if (awaitsAdoption(volume, store)) {
                throw new FsException(Errno.EPERM, adoptionText(store));
            } else if (store.fsid() == NO_VOLUME) {
                throw new FsException(Errno.EPERM, retiredText(store));
            } else if (!isOwner(volume, store)) {
                throw new FsException(
                        Errno.EPERM,
                        ("the store %s is only lent to this volume, for a drill, and cannot be changed;"
                                        + " it belongs to the volume with fsid %016x")
                                .formatted(store.location(), store.fsid()));
            }
        }
    }
}
