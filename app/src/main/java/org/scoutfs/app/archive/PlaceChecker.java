package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.archive.backend.StorageOptions;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.FailureDomain;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;

/** Checks the place of a new store for the mistakes that would put copies on the wrong disks. */
record PlaceChecker(ArchiveSettings settings, StorageOptions buckets, Host host) {

    boolean hasStore(String place) throws IOException {
        try (ObjectStorage storage = Storages.open(place, buckets, host)) {
            return Storages.hasPlace(place) && storage.info(NewStore.HEADER) != null;
        }
    }

    /** Throws if a new store must not be made in a place, which is given in its full form. */
    void requireSuitable(String place) throws FsException, IOException {
        requireNotNested(place);
        requireNotInMemory(place);
        Path parent = Storages.isRemote(place) ? null : NameText.path(place).getParent();
        if (parent != null && !Files.exists(parent) && onOneFileSystem(withoutLinks(place), "/")) {
            throw new FsException(
                    Errno.ENOENT,
                    "there is no directory " + NameText.of(parent)
                            + ", so the store would be made on the root file system",
                    new Advice(
                            "check the spelling, and that its file system is mounted; or make that directory first"));
        }
    }

    /** Throws if a place is a directory that the next boot empties. */
    private static void requireNotInMemory(String place) throws FsException {
        if (!Storages.isRemote(place) && FailureDomain.of(NameText.path(place)).equals(FailureDomain.MEMORY)) {
            throw new FsException(
                    Errno.EINVAL,
                    place + " is on a file system in memory, so a store there would be gone after the next boot",
                    new Advice("name a directory on a disk or a file server, or a bucket"));
        }
    }

    /**
     * Compares two absolute paths, which need not exist. It reads only the mount table, because a file server may hang.
     */
    private static boolean onOneFileSystem(String one, String other) throws IOException {
        MountTable mounts = MountTable.read();
        MountTable.Entry first = mounts.around(NameText.path(one));
        MountTable.Entry second = mounts.around(NameText.path(other));
        return first != null && second != null && first.number().equals(second.number());
    }

    /**
     * Throws if a place is inside another store, or contains one. Two stores in one tree would count as two copies, but
     * be lost together.
     */
    private void requireNotNested(String place) throws FsException, IOException {
        for (KnownStore other : settings.stores()) {
            String known = StorageKinds.withoutOptions(other.place());
            if ((areNested(known, StorageKinds.withoutOptions(place)) || areNested(known, withoutLinks(place)))
                    && (other.state().isUsable() || hasStore(other.place()))) {
                throw new FsException(
                        Errno.EINVAL,
                        "that place and the store " + other.shown() + " lie one within the other",
                        new Advice("name a directory or bucket prefix that is separate from the other stores"));
            }
        }
    }

    private static boolean areNested(String one, String other) {
        return one.startsWith(other + "/") || other.startsWith(one + "/");
    }

    /** Resolves the symbolic links in the part of a directory's path that exists. */
    private static String withoutLinks(String place) {
        return Storages.isRemote(place)
                ? StorageKinds.withoutOptions(place)
                : NameText.of(FailureDomain.withoutLinks(NameText.path(place)));
    }
}
