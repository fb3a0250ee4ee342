package org.scoutfs.app.status;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.ScrubFacts;
import org.scoutfs.app.facts.StoreTable;
import org.scoutfs.app.status.Overview.Space;
import org.scoutfs.common.command.BuildVersion;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.Columns;
import org.scoutfs.libc.ShownText;

/** An overview in a terminal. What cannot be seen is spelled out: a line end in a name would make two lines. */
final class OverviewText {
    private final long now;
    private final StringBuilder text = new StringBuilder();

    OverviewText(Overview overview) {
        now = overview.seconds();
        line(overview.host() + ": " + overview.summary());
        for (Problem problem : overview.problems()) {
            line("");
            line((problem.urgent() ? "URGENT   " : "warning  ") + problem.where() + ": " + problem.what());
            line("         " + problem.advice());
        }
        overview.volumes().forEach(this::volume);
        for (StoreTable table : overview.tables()) {
            line("");
            line(table.mountPoint().isEmpty() ? "other stores" : "stores of " + table.mountPoint());
            table.lines().forEach(row -> text.append("  ").append(row).append('\n'));
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }

    private void volume(Overview.Volume volume) {
        line("");
        line("volume " + volume.fsid() + " on " + String.join(", ", volume.mountPoints()) + ": "
                + (volume.leader().isEmpty() ? "no leader" : volume.leader() + " leads")
                + (volume.isExclusive() ? ", mounted exclusively" : "") + (volume.isSecure() ? ", secure" : ""));
        line("  data      " + space(volume.data()));
        ArchiveFigures archive = volume.archive();
        if (archive != null) {
            line("  contents  " + archive.contentsText());
            line("  flow      " + archive.flowText());
        }
        volume.waiters().forEach(waiters -> line("  waits     " + waiters.words()));
        line("  metadata  " + space(volume.metadata()));
        volume.fileLocks().forEach(words -> line("  locks     " + words));
        volume.localLocks().forEach(words -> line("            " + words));
        for (MountFacts mount : volume.local()) {
            String version = mount.get("version");
            if (!version.equals(BuildVersion.text())) {
                line("  upgrade   " + mount.mountPoint() + " still runs " + version
                        + ". It gets the installed one when you unmount it and mount it again");
            }
        }
        for (ScrubFacts scrub : volume.scrubs()) {
            line("  scrub     " + scrub.text(now));
        }
        List<List<String>> mounts = volume.mounts().stream()
                .map(mount -> List.of(
                        mount.address().isEmpty() ? "-" : mount.address(),
                        mount.slot() < 0 ? "-" : "slot " + mount.slot(),
                        mount.role().words(),
                        mount.place()))
                .toList();
        String before = "  mounts    ";
        for (String mount : Columns.leftAligned(mounts)) {
            line(before + mount);
            before = "            ";
        }
    }

    private static String space(@Nullable Space space) {
        if (space == null) {
            return "the metadata device does not answer";
        }
        String reserve = space.reserve() == 0 ? "" : ", of which " + Amounts.bytes(space.reserve()) + " are reserved";
        return "%s of %s used, %s free%s"
                .formatted(
                        Amounts.percent(space.percent(space.used())),
                        Amounts.bytes(space.size()),
                        Amounts.bytes(space.free()),
                        reserve);
    }

    private void line(String words) {
        text.append(ShownText.of(words)).append('\n');
    }
}
