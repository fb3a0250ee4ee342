package org.scoutfs.common.mounts;

import java.util.Locale;
import java.util.Map;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.filelock.Reach;

/**
 * How far the file locks of a mount hold, as its daemon says in {@link #FILE}.
 *
 * @param reach a {@link Reach} in lower case
 * @param local whether the mount keeps its locks to itself
 * @param device of the mount, as mount tables have it
 */
public record LockReach(String mountPoint, String reach, boolean local, String device) implements Row {
    public static final String FILE = "file_locks";

    public static String text(Reach reach, boolean local, DeviceNumber device) {
        return "reach " + reach.name().toLowerCase(Locale.ROOT) + "\nlocal " + (local ? 1 : 0) + "\ndevice " + device
                + "\n";
    }

    public static LockReach of(MountFacts mount) {
        Map<String, String> lines = mount.files().lines(FILE);
        return new LockReach(
                mount.mountPoint(),
                lines.getOrDefault("reach", "unknown"),
                !"0".equals(lines.get("local")),
                lines.getOrDefault("device", ""));
    }

    /** Whether locks do not hold against some mounts, and the administrator has not chosen that for this one. */
    public boolean missesMounts() {
        return reach.equals("some") || reach.equals("kernel");
    }

    /** For people; empty if it is not known, or the locks are local and the volume has no other mount. */
    public String words() {
        return switch (reach) {
            // The kernel never passes the locks of directories on.
            case "all" -> local ? "" : "locks on files hold on all hosts, locks on directories on one host only";
            case "some" -> "locks on files do not hold against all mounts, locks on directories hold on one host only";
            case "local" -> "file locks hold on this host only";
            case "kernel" -> "file locks hold on this host only until it unmounts and mounts again";
            case "old_leader" -> "file locks are refused: the kernel module leads";
            default -> "";
        };
    }

    @Override
    public void fields(FieldSink to) {
        to.text("mountpoint", mountPoint);
        to.text("reach", reach);
    }
}
