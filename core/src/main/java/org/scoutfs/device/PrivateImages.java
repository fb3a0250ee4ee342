package org.scoutfs.device;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * Gives mode 600 to regular files that hold blocks of a volume. Whoever reads such a file gets past the permissions of
 * all files in the volume, and may learn its secret.
 */
public final class PrivateImages {
    private static final Set<PosixFilePermission> MODE = PosixFilePermissions.fromString("rw-------");

    private PrivateImages() {}

    /**
     * Creates a file that is private from its first moment, and opens it for writing.
     *
     * @throws FileAlreadyExistsException if the name is taken
     */
    public static FileChannel create(Path file) throws IOException {
        return FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(MODE));
    }

    /**
     * Makes an existing regular file private. A block device keeps its mode, which udev sets.
     *
     * @throws FsException EPERM if the mode cannot be changed
     */
    public static void restrict(Path device) throws FsException {
        try {
            if (Files.isRegularFile(device)
                    && !Files.getPosixFilePermissions(device).equals(MODE)) {
                Files.setPosixFilePermissions(device, MODE);
            }
        } catch (IOException e) {
            throw new FsException(
                    Errno.EPERM,
                    "cannot give '" + NameText.of(device) + "' mode 600, so other users could read the volume: "
                            + Reason.of(e) + "; use a file that you own, on a file system that has modes",
                    e);
        }
    }
}
