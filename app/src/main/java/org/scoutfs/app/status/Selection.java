package org.scoutfs.app.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.Alert;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.block.SecretCopies;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.SecretExposure;

/**
 * The volumes that a command line has asked for.
 *
 * @param fsid null for all volumes; empty if only a mount whose daemon does not answer can have the path
 * @param state what the metadata device says; null unless one was named that no mount of this host uses
 * @param problems those of the secret on a metadata device that was named
 */
record Selection(@Nullable String fsid, @Nullable VolumeState state, List<Problem> problems) {
    static final Selection ALL = new Selection(null, null, List.of());

    /** Selects the volume that contains a path, or whose metadata device it is. */
    static Selection of(List<MountFacts> all, String name) throws FsException {
        List<MountFacts> mounts = all.stream().filter(MountFacts::isUp).toList();
        Path path = NameText.path(name).toAbsolutePath().normalize();
        // Names are compared first, because a request to a volume could hang.
        Optional<MountFacts> mount = containing(mounts, path);
        if (mount.isEmpty() && (mounts.size() == all.size() || !isOnVolume(path))) {
            Path real = resolved(path);
            mount = containing(mounts, real);
            if (mount.isEmpty() && Files.exists(real) && !Files.isDirectory(real)) {
                return ofDevice(mounts, NameText.path(name));
            }
        }
        if (mount.isEmpty() && mounts.size() == all.size()) {
            throw new FsException(
                    Files.exists(path) ? Errno.EINVAL : Errno.ENOENT,
                    "no volume is mounted on '" + name
                            + "', and it is no metadata device; without a path the command shows all mount points");
        }
        return new Selection(mount.map(MountFacts::fsid).orElse(""), null, List.of());
    }

    private static Optional<MountFacts> containing(List<MountFacts> mounts, Path path) {
        return mounts.stream()
                .filter(mount -> path.startsWith(NameText.path(mount.mountPoint())))
                .max(Comparator.comparingInt(mount -> mount.mountPoint().length()));
    }

    /** Asks the kernel's table, since a daemon that hangs cannot say where it is mounted. */
    private static boolean isOnVolume(Path path) {
        try {
            List<Path> places =
                    LocalMounts.all().stream().map(MountTable.Entry::directory).toList();
            return places.stream().anyMatch(path::startsWith)
                    || places.stream().anyMatch(LocalMounts.real(path)::startsWith);
        } catch (IOException e) {
            return true;
        }
    }

    private static Path resolved(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path;
        }
    }

    private static Selection ofDevice(List<MountFacts> mounts, Path device) throws FsException {
        List<MountFacts> users = mounts.stream()
                .filter(mount -> MountedDevice.isSame(NameText.path(mount.metaDevice()), device))
                .toList();
        VolumeState state = users.isEmpty() ? VolumeState.read(device) : VolumeState.of(users);
        if (state == null) {
            // The daemons cannot read the device, and this process could not end if it tried.
            return new Selection(users.getFirst().fsid(), null, List.of());
        }
        return new Selection(state.id(), state, state.secure() ? secretProblems(device, state) : List.of());
    }

    private static List<Problem> secretProblems(Path device, VolumeState state) throws FsException {
        List<Problem> found = new ArrayList<>();
        String where = "volume " + state.id();
        try (BlockDevice meta = FileDevice.open(device, Access.READ_ONLY, Sharing.SHARED)) {
            SecretCopies copies = SecretCopies.read(meta, state.fsid());
            if (!copies.areSound()) {
                found.add(split(Alert.CORRUPTION, copies.secret() == null, where, copies.problem()));
            }
        } catch (IOException e) {
            found.add(new Problem(
                    Alert.METADATA_DEVICE_FAILS.alertName(),
                    false,
                    where,
                    "its secret was not examined: " + Reason.of(e),
                    "run the command as root, and check the device"));
        }
        String exposure = SecretExposure.of(device);
        if (exposure != null) {
            found.add(split(Alert.VOLUME_OPEN, false, where, exposure));
        }
        return found;
    }

    /** @param text what is wrong, a colon or a semicolon, and what to do */
    private static Problem split(Alert alert, boolean urgent, String where, String text) {
        String[] parts = text.split("[:;] (?!.*[:;] )", 2);
        return new Problem(alert.alertName(), urgent, where, parts[0], parts[parts.length - 1]);
    }

    /** Mounts whose daemons do not answer are always included, since they cannot say which volume they have. */
    boolean includes(MountFacts mount) {
        return fsid == null || !mount.isUp() || mount.fsid().equals(fsid);
    }
}
