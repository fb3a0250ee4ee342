package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.tape.TapeSettings;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * Detects that a tape library already serves another volume, even while that volume's agent is not running and the
 * drives are free.
 */
final class LibraryOwners {
    private LibraryOwners() {}

    /** Throws if another volume on this host uses the library. Only warm places that are directories are checked. */
    static void requireNoOther(String library, long fsid) throws IOException {
        for (MountTable.Entry mount : LocalMounts.all()) {
            if (uses(mount.mountPoint(), library, fsid)) {
                throw new IOException("the library " + ShownText.of(library) + " serves the volume at '"
                        + ShownText.of(mount.mountPoint())
                        + "'. A library serves one volume: partition it for a second one");
            }
        }
    }

    private static boolean uses(String mountPoint, String library, long fsid) {
        try (Volume other = new MountedVolume(mountPoint)) {
            return other.fsid() != fsid
                    && ArchiveSettings.read(other).stores().stream()
                            .anyMatch(store -> store.state().isUsable() && library.equals(libraryOf(store.place())));
        } catch (FsException e) {
            // A mount that has failed cannot be checked, and is skipped.
            return false;
        }
    }

    /** Returns the library of the tape store in a directory; empty for any other place. */
    private static String libraryOf(String place) {
        try {
            return Storages.isRemote(place)
                    ? ""
                    : TapeSettings.decode(
                                    Files.readAllBytes(NameText.path(place).resolve(TapeSettings.NAME)))
                            .library();
        } catch (IOException | IllegalArgumentException e) {
            return "";
        }
    }
}
