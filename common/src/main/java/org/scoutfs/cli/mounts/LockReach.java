package org.scoutfs.cli.mounts;

import java.util.Locale;
import java.util.Map;
import org.scoutfs.cli.output.FieldSink;
import org.scoutfs.cli.output.Row;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.filelock.Reach;

/**
 * How far the file locks of a mount hold, as its daemon says in {@link #FILE}.
 *
 * @param reach a {@link Reach} in lower case
 * @param local whether the mount keeps its locks to itself
 * @param device of the mount, as mount tables have it; empty if the daemon does not say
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

    /** For people; empty if it is not known, or the volume has no other mount and none was asked for. */
    public String words() {
        return switch (reach) {
            case "all" -> local ? "" : "file locks hold on all hosts";
            case "some" -> "file locks hold only among the mounts with file_locks=cluster";
            case "local" -> "file locks hold on this host only";
            case "old_leader" -> "file locks hold on this host only: the kernel module or an earlier release leads";
            default -> "";
        };
    }

    @Override
    public void fields(FieldSink to) {
        to.text("mountpoint", mountPoint);
        to.text("reach", reach);
    }
}
