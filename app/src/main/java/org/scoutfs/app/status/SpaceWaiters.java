package org.scoutfs.app.status;

import java.util.List;
import java.util.regex.Pattern;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.Row;

/**
 * A mount on which programs wait for space.
 *
 * @param programs their names and process ids, if the mount has named them
 */
record SpaceWaiters(ClusterMount mount, List<String> programs) implements Row {
    private static final int MAX_NAMED = 5;

    /** A line of the control file {@code activity}. */
    private static final Pattern WAIT = Pattern.compile("(?m)^wait \\d+ \\d+ \\S+ space (\\d+) (.*)$");

    /** @param asked the mounts that have reported their activity, on any host */
    static List<SpaceWaiters> of(DiskState disk, List<ClusterMount> mounts, List<MountFacts> asked) {
        return mounts.stream()
                .filter(mount -> disk.waiting().stream().anyMatch(mount.rid()::startsWith))
                .map(mount -> new SpaceWaiters(mount, programs(mount, asked)))
                .toList();
    }

    private static List<String> programs(ClusterMount mount, List<MountFacts> asked) {
        return asked.stream()
                .filter(other -> other.rid().equals(mount.rid()))
                .flatMap(other -> WAIT.matcher(other.get("activity")).results())
                .map(wait -> wait.group(2) + " (" + wait.group(1) + ")")
                .distinct()
                .toList();
    }

    String words() {
        String place = mount.mountPoint().isEmpty() ? "" : " in " + mount.mountPoint();
        String named = String.join(", ", programs.subList(0, Math.min(programs.size(), MAX_NAMED)));
        return "programs wait for space on " + (mount.address().isEmpty() ? "this host" : mount.address()) + place
                + (programs.isEmpty() ? "" : ": " + named)
                + (programs.size() > MAX_NAMED ? " and " + (programs.size() - MAX_NAMED) + " more" : "");
    }

    @Override
    public void fields(FieldSink to) {
        mount.fields(to);
        to.texts("programs", programs);
    }
}
