package org.scoutfs.archive.agent;

import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Finds mounted volumes that expect to be archived into a store which now belongs to another volume. */
public final class FormerOwners {
    private static final System.Logger LOG = System.getLogger(FormerOwners.class.getName());

    /**
     * The message about one such volume.
     *
     * @param needed whether the volume still has to adopt the store, so that files wait for it even if the volume has
     *     another store
     */
    public record Finding(String text, boolean needed) {}

    private FormerOwners() {}

    /**
     * Finds the former owners of a store among the volumes that are mounted on this host.
     *
     * @param mountPoints the mount points of this host, by fsid
     * @return what to report, by fsid
     */
    public static Map<Long, Finding> of(ArchiveStore store, Map<Long, String> mountPoints) {
        Map<Long, Finding> found = new TreeMap<>();
        for (Map.Entry<Long, String> mount : mountPoints.entrySet()) {
            if (mount.getKey() != store.fsid()) {
                try (Volume volume = new MountedVolume(mount.getValue())) {
                    if (isFormerOwner(volume, store)) {
                        found.put(mount.getKey(), finding(volume, mount.getValue(), store));
                    }
                } catch (FsException e) {
                    // A mount that is ending or fails must not hide what is wrong with the other volumes.
                    LOG.log(System.Logger.Level.DEBUG, "{0} is left out: {1}", mount.getValue(), Reason.of(e));
                }
            }
        }
        return found;
    }

    private static Finding finding(Volume volume, String mountPoint, ArchiveStore store) throws FsException {
        return Ownership.awaitsAdoption(volume, store)
                ? new Finding("it belongs to the volume that the one at " + mountPoint + " has replaced", true)
                : new Finding(text(mountPoint, store), false);
    }

    /**
     * Returns whether a restore took the store away from this volume, or this volume was restored and could not take
     * the store over. False for a volume that was restored as a drill.
     */
    public static boolean isFormerOwner(Volume volume, ArchiveStore store) throws FsException {
        return !Ownership.isOwner(volume, store) && Handover.mayAdopt(volume, store);
    }

    /** Returns the message for a former owner of a store, with advice on what to do. */
    public static String text(String mountPoint, ArchiveStore store) {
        if (store.fsid() == Ownership.NO_VOLUME) {
            return Ownership.retiredText(store);
        }
        return "the volume at %s is not archived into %s, which belongs to the volume with fsid %016x: give it back with 'scoutfs archive store accept', or make a new store"
                .formatted(mountPoint, store.location(), store.fsid());
    }
}
