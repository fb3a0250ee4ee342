package org.scoutfs.fuse.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.fuse.transport.BackgroundRoom;

/** The control files with the kernel's limits for one FUSE connection. Safe for all threads. */
public final class ConnectionLimits implements BackgroundRoom.Limits {
    private final DeviceNumber device;

    /** Found when it is first needed: the kernel may not show connections yet when a mount begins. */
    private @Nullable FuseConnection connection;

    public ConnectionLimits(DeviceNumber device) {
        this.device = device;
    }

    @Override
    public synchronized boolean set(int maxBackground, int congestionThreshold) {
        if (connection == null || connection.inode() == 0) {
            connection = FuseConnection.of(FuseConnection.ALL, device);
        }
        if (connection.inode() == 0 || !connection.isThere()) {
            return false;
        }
        Path files = FuseConnection.ALL.resolve(Long.toString(MountTable.connection(device)));
        try {
            write(files.resolve("max_background"), maxBackground);
            write(files.resolve("congestion_threshold"), congestionThreshold);
            // The kernel silently gives less to a process without CAP_SYS_ADMIN.
            return Files.readString(files.resolve("max_background")).strip().equals(Integer.toString(maxBackground));
        } catch (IOException e) {
            return false;
        }
    }

    private static void write(Path file, int value) throws IOException {
        Files.writeString(file, Integer.toString(value), StandardOpenOption.WRITE);
    }
}
