package org.scoutfs.app.status;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.NamedFiles;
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

    /** @param detailed whether to add what {@code --long} shows */
    OverviewText(Overview overview, boolean detailed) {
        now = overview.seconds();
        line(overview.host() + ": " + overview.summary());
        for (Problem problem : overview.problems()) {
            line("");
            line((problem.urgent() ? "URGENT   " : "warning  ") + problem.where() + ": " + problem.what());
            line("         " + problem.advice());
        }
        for (Overview.Volume volume : overview.volumes()) {
            volume(volume, detailed);
            if (detailed) {
                details(volume);
            }
        }
        for (StoreTable table : overview.archives().tables()) {
            line("");
            line(table.mountPoint().isEmpty() ? "other stores" : "stores of " + table.mountPoint());
            table.lines().forEach(row -> text.append("  ").append(row).append('\n'));
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }

    private void volume(Overview.Volume volume, boolean detailed) {
        VolumeState state = volume.state();
        String security = volume.isSecure() ? ", secure" : state == null ? "" : ", open";
        line("");
        if (volume.local().isEmpty() && state != null) {
            line("volume " + volume.fsid() + ": " + state.leadership() + security);
        } else {
            line("volume " + volume.fsid() + " on " + String.join(", ", volume.mountPoints()) + ": "
                    + (volume.leader().isEmpty() ? "no leader" : volume.leader() + " leads")
                    + (volume.isExclusive() ? ", mounted exclusively" : "") + security);
            mounted(volume);
        }
        lines(
                "mounts",
                Columns.leftAligned(volume.mounts().stream()
                        .map(mount -> List.of(
                                mount.address().isEmpty() ? "-" : mount.address(),
                                mount.slot() < 0 ? "-" : "slot " + mount.slot(),
                                mount.role().words(),
                                detailed ? mount.rid() + "  " + mount.place() : mount.place()))
                        .toList()));
    }

    private void details(Overview.Volume volume) {
        VolumeState state = volume.state();
        if (state != null) {
            List<QuorumSlot> slots = QuorumSlot.of(state);
            List<String> quorum = new ArrayList<>(List.of(state.leadership()));
            quorum.addAll(Columns.leftAligned(
                    Stream.concat(Stream.of(QuorumSlot.HEADINGS), slots.stream().map(QuorumSlot::cells))
                            .toList()));
            slots.stream().map(QuorumSlot::note).filter(note -> !note.isEmpty()).forEach(quorum::add);
            lines("quorum", quorum);
        }
        NamedFiles named = volume.listed() == null ? null : volume.listed().named();
        if (named != null) {
            lines("waiting", named.waiters());
            lines("requests", named.requests());
            lines("stranded", named.stranded());
        }
        volume.stores().forEach(store -> lines("store", store.lines()));
    }

    private void lines(String label, List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            line("  %-9s %s".formatted(i == 0 ? label : "", lines.get(i)));
        }
    }

    private void mounted(Overview.Volume volume) {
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
