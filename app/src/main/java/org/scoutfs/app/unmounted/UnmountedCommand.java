package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A command on the devices of a volume that no host has mounted. */
@Command
abstract class UnmountedCommand extends CommandWithHelp implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "META-DEVICE", description = "Name the volume's metadata device.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    Path metaPath;

    final void requireSupported(long formatVersion) {
        if (formatVersion < VolumeLayout.FORMAT_VERSION_MIN || formatVersion > VolumeLayout.FORMAT_VERSION_MAX) {
            throw mistake(
                    "format-version " + Long.toUnsignedString(formatVersion) + " is outside supported range of 1-2");
        }
    }

    /** Refuses the metadata device in the place of the data device. */
    final void requireOther(Path dataPath) throws FsException, IOException {
        if (Files.exists(metaPath) && Files.exists(dataPath) && Files.isSameFile(metaPath, dataPath)) {
            throw new FsException(
                    Errno.EINVAL,
                    "metadata and data device are the same '" + NameText.of(dataPath) + "': name two devices");
        }
    }
}
