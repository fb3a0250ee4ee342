package org.scoutfs.app.mounted;

import java.util.Arrays;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;

/** Why a mount did not take what a command asked, in the words of its options; empty texts where that is not why. */
final class Refused {
    private Refused() {}

    /** For ESTALE. */
    static String version(IoctlFile file, long given) throws FsException {
        return "--data-version " + Long.toUnsignedString(given) + " is not that of the file, which is at "
                + Long.toUnsignedString(file.statMore().dataVersion());
    }

    static String misaligned(String option, long bytes) {
        int block = VolumeLayout.SMALL_BLOCK_SIZE;
        return bytes % block == 0 ? "" : option + " " + Long.toUnsignedString(bytes) + " is not a multiple of " + block;
    }

    static String noRegularFile(String what, IoctlFile file) throws FsException {
        return FileCalls.stat(file).isRegular() ? "" : what + " is no regular file";
    }

    /** Attributes that only a new file can get. */
    static String written(IoctlFile file) throws FsException {
        long version = file.statMore().dataVersion();
        return version == 0
                ? ""
                : "FILE must be new and never written, it is at data version " + Long.toUnsignedString(version);
    }

    /** The first text that says something. */
    static String first(String... reasons) {
        return Arrays.stream(reasons)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }
}
