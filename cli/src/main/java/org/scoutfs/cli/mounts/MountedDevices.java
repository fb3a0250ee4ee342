package org.scoutfs.cli.mounts;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.cli.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.VolumeDetails.StatfsMore;

/** The volume of a mount of this host, and its devices. */
public record MountedDevices(String fsid, Path metaDevice, Path dataDevice) {
    private static final String META_OPTION = "metadev_path=";

    /**
     * @param directory anywhere within the mount
     * @throws FsException if no volume is mounted there, or it is not known where its devices are
     */
    public static MountedDevices at(Path directory) throws FsException, InterruptedException {
        StatfsMore ids;
        try (IoctlFile root = IoctlFile.open(NameText.of(directory), OpenFlags.O_RDONLY)) {
            ids = root.statfsMore();
        } catch (FsException e) {
            throw new FsException(
                    e.errno(),
                    "no ScoutFS volume is mounted at '" + NameText.of(directory)
                            + "'; 'scoutfs mounts' shows where they are",
                    e);
        }
        String fsid = "%016x".formatted(ids.fsid());
        String rid = "%016x".formatted(ids.rid());
        List<MountFacts> here = MountFacts.all(MountFacts.RUN);
        try {
            MountTable table = MountTable.read();
            for (MountFacts mount : here) {
                if (mount.rid().equals(rid)) {
                    // Not by the daemon's own mount point: another volume may be mounted there by now.
                    MountTable.Entry entry = table.around(directory.toRealPath());
                    if (entry == null || !LocalMounts.isOurs(entry)) {
                        throw new FsException(Errno.ENOENT, "'" + mount.mountPoint() + "' is not mounted any more");
                    }
                    return new MountedDevices(fsid, NameText.path(mount.metaDevice()), NameText.path(entry.source()));
                }
            }
            // The module's mounts name their devices in the mount table.
            MountTable.Entry entry = table.around(directory.toRealPath());
            if (entry != null && entry.type().equals("scoutfs")) {
                for (String option : entry.superOptions().split(",", -1)) {
                    if (option.startsWith(META_OPTION)) {
                        Path meta = NameText.path(option.substring(META_OPTION.length()));
                        return new MountedDevices(fsid, meta, NameText.path(entry.source()));
                    }
                }
            }
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot read the mount table: " + Reason.of(e), e);
        }
        throw new FsException(
                Errno.ENOENT,
                "the mount at '" + NameText.of(directory) + "' has no directory in " + MountFacts.RUN
                        + ": it is not known where its devices are");
    }
}
