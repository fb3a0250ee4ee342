package org.scoutfs.common.ioctl;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.OpenFlags;
import picocli.CommandLine.Option;

/**
 * The option {@code -p} of commands on a mounted volume: else the environment's SCOUTFS_MOUNT_PATH, else the working
 * directory.
 */
public final class VolumePath {
    private static final String VARIABLE = "SCOUTFS_MOUNT_PATH";

    @Option(
            order = HelpLayout.FIRST,
            names = {"-p", "--path"},
            paramLabel = "PATH",
            description = "Name any path within the mount (default: SCOUTFS_MOUNT_PATH or the working directory).")
    private @Nullable String path;

    public String get() {
        return path != null ? path : Objects.requireNonNullElse(ProcessText.environment(VARIABLE), ".");
    }

    /** Opened for reading. */
    public IoctlFile open() throws FsException {
        String where = get();
        if (where.isEmpty()) {
            throw new FsException(Errno.ENOENT, VARIABLE + " is set but empty: it must name a path within the mount");
        }
        return IoctlFile.open(where, OpenFlags.O_RDONLY);
    }
}
