package org.scoutfs.common.mounts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.VolumeDetails.StatfsMore;

/** The volume of a mount of this host, and its devices. */
public record MountedDevices(String fsid, Path metaDevice, Path dataDevice) {
    private static final String META_OPTION = "metadev_path=";
    private static final String META_FILE = "mount_options/metadev_path";
    private static final int MAX_ATTEMPTS = 50;
    private static final long RETRY_MS = 100;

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
                            + "'; 'scoutfs status' shows where they are",
                    e);
        }
        String fsid = "%016x".formatted(ids.fsid());
        try {
            MountTable.Entry entry = MountTable.read().around(directory.toRealPath());
            if (entry != null && LocalMounts.isOurs(entry)) {
                Path meta = askDaemon(MountFacts.RUN.resolve(Mount.ident(ids.fsid(), ids.rid())), directory);
                return new MountedDevices(fsid, meta, NameText.path(entry.source()));
            }
            // The module's mounts name their devices in the mount table.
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
        throw new FsException(Errno.ENOENT, "'" + NameText.of(directory) + "' is not mounted any more");
    }

    /**
     * Returns the mounts of a volume, from its daemon if that can say, and else from its metadata device.
     *
     * @param ident the name of the mount that {@code directory} is in
     */
    public static Roster roster(Path directory, String ident) throws FsException, InterruptedException {
        MountFiles said = MountFiles.read(MountFacts.RUN.resolve(ident), List.of(Roster.FILE));
        if (said.has(Roster.FILE)) {
            return Roster.parse(said.get(Roster.FILE));
        }
        Path meta = at(directory).metaDevice();
        try (Host host = Host.system();
                BlockDevice device = FileDevice.open(meta, Access.READ_ONLY, Sharing.SHARED)) {
            return Roster.read(device, NameText.of(meta), host);
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "cannot read '" + NameText.of(meta) + "': " + Reason.of(e), e);
        }
    }

    /** Returns the metadata device. It waits for a slow daemon without limit, as each call on the mount does. */
    private static Path askDaemon(Path runtimeDirectory, Path directory) throws FsException, InterruptedException {
        // A daemon that takes a mount over serves it a moment before its directory.
        for (int attempt = 0; attempt < MAX_ATTEMPTS && !Files.notExists(runtimeDirectory); attempt++) {
            MountFiles said = MountFiles.read(runtimeDirectory, List.of(META_FILE));
            if (said.has(META_FILE)) {
                return NameText.path(said.get(META_FILE));
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MS);
        }
        throw new FsException(
                Errno.ENOENT,
                "the mount at '" + NameText.of(directory) + "' has no directory in " + MountFacts.RUN
                        + ": it is not known where its devices are");
    }
}
