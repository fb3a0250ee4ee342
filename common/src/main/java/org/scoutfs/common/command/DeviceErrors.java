package org.scoutfs.common.command;

import java.nio.file.Path;
import org.scoutfs.device.DeviceBusyException;
import org.scoutfs.device.DeviceException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/** A device that a command cannot open: the line of the reference's commands, and what to do about it. */
public final class DeviceErrors {
    private DeviceErrors() {}

    /**
     * {@code failed to open WHAT 'PATH': TEXT (ERRNO)}.
     *
     * @param what such as {@code meta dev}; may be empty
     */
    public static FsException notOpened(String what, Path path, DeviceException e) {
        Errno errno = e.errno();
        boolean busy = errno == Errno.EBUSY;
        return new FsException(
                errno,
                "failed to open " + what + (what.isEmpty() ? "'" : " '") + NameText.of(path) + "': "
                        + Failures.text(errno) + (busy || e.explanation() == null ? "" : ": " + e.explanation()),
                advice(e));
    }

    /** What to do, as the cause of a command's failure; the failure of the device itself if nobody can say. */
    public static Exception advice(DeviceException e) {
        String holders = e instanceof DeviceBusyException busy ? busy.holders() : "";
        String advice = holders.isEmpty()
                ? whatToDo(e.errno())
                : "it belongs to " + holders
                        + ": name that device if it is the one you mean, or else take it apart first";
        return advice.isEmpty() ? e : new Advice(advice);
    }

    private static String whatToDo(Errno errno) {
        return switch (errno) {
            case EBUSY ->
                "it is mounted, or another program uses it: 'scoutfs status' shows the mounts of this host, unmount the"
                        + " volume first";
            case EACCES, EPERM -> "run the command as root, or as a user who may read and write the device";
            case ENXIO, ENODEV -> "the device is not attached to this host";
            case EROFS -> "the device is read-only: make it writable first";
            default -> "";
        };
    }
}
