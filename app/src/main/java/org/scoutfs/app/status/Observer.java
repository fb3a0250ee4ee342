package org.scoutfs.app.status;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.ArchiveStatus;
import org.scoutfs.app.facts.Fact;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.ScrubFacts;
import org.scoutfs.app.facts.ScrubFiles;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.app.facts.VolumeArchive;
import org.scoutfs.common.mounts.ClusterActivity;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.system.HostName;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;

/** Looks at the mounts of this host, their volumes and archives. All threads. */
final class Observer {
    /** A poll takes three times as long at the most, but for the first one ({@link Stores}). */
    static final long TIMEOUT_MS = 2_000;

    /** For questions that go through leaders, which wait two seconds for answers of others. */
    private static final long LEADER_TIMEOUT_MS = 4_000;

    private final Path run;
    private final MountReader host;
    private final Stores stores;

    Observer(Path run, Stores stores) {
        this.run = run;
        this.host = MountReader.withRosters(run, TIMEOUT_MS);
        this.stores = stores;
    }

    /** What this host knows itself: for those who look all the time. It names no program. */
    Overview observe() throws InterruptedException {
        List<MountFacts> mounts = host.read();
        return observe(mounts, stores.read(mounts), List.of(), Map.of(), Selection.ALL);
    }

    /**
     * Also what only the daemons of other hosts know, if something waits or file locks do not hold everywhere.
     *
     * @param path selects the volume that contains it, or whose metadata device it is; null for all volumes
     */
    Overview observeCluster(@Nullable String path) throws FsException, InterruptedException {
        List<MountFacts> all = host.read();
        Selection selection = path == null ? Selection.ALL : Selection.of(all, path);
        Predicate<MountFacts> selected = selection::includes;
        List<MountFacts> mounts = all.stream().filter(selected).toList();
        ArchiveStatus archives = stores.read(mounts);
        boolean waits =
                mounts.stream().anyMatch(mount -> mount.figure("fuse_requests_waiting") > 0 && !mount.isUnreadable())
                        || archives.figures().stream()
                                .anyMatch(archive -> !archive.disk().waiting().isEmpty());
        MountReader cluster = new MountReader(run, List.of("activity", ClusterActivity.FILE), LEADER_TIMEOUT_MS);
        return observe(
                mounts,
                archives,
                waits
                        ? ClusterActivity.with(cluster.read()).stream()
                                .filter(selected)
                                .toList()
                        : List.of(),
                LocalLockHosts.ask(run, mounts),
                selection);
    }

    /**
     * Dead mounts that are to be fenced on the host of a leader: what they had locked is waited for here, too, but only
     * the leader knows of them.
     */
    private static List<Problem> fencingElsewhere(List<MountFacts> local, List<MountFacts> cluster) {
        return cluster.stream()
                .filter(mount -> local.stream().noneMatch(here -> here.rid().equals(mount.rid())))
                .filter(mount -> mount.figure(Problem.UNFENCED) > 0)
                .map(mount -> Problem.unfenced(mount, "of that host"))
                .toList();
    }

    /**
     * @param cluster the mounts of all hosts with their activity; none if they were not asked
     * @param localLocks as {@link LocalLockHosts#ask}
     */
    private Overview observe(
            List<MountFacts> mounts,
            ArchiveStatus poll,
            List<MountFacts> cluster,
            Map<String, List<String>> localLocks,
            Selection selection) {

        Map<String, List<MountFacts>> byVolume = mounts.stream()
                .filter(MountFacts::isUp)
                .collect(Collectors.groupingBy(MountFacts::fsid, TreeMap::new, Collectors.toList()));
        VolumeState ofDevice = selection.state();
        if (ofDevice != null) {
            byVolume.putIfAbsent(ofDevice.id(), List.of());
        }
        List<ScrubFacts> scrubs = ScrubFacts.read(ScrubFiles.DIRECTORY, mounts, poll.seconds());
        List<Overview.Volume> found = new ArrayList<>();
        byVolume.forEach((fsid, local) -> {
            // Directories of mounts that do not answer have the first digits of the volume's id.
            String start = "f." + fsid.substring(0, 6) + ".";
            List<MountFacts> all = new ArrayList<>(local);
            mounts.stream()
                    .filter(mount -> !mount.isUp() && mount.ident().startsWith(start))
                    .forEach(all::add);
            Map<String, Long> figures = local.stream()
                    .map(MountFacts::volume)
                    .filter(volume -> !volume.isEmpty())
                    .findFirst()
                    .orElse(Map.of());
            VolumeState state = local.isEmpty() ? ofDevice : VolumeState.of(local);
            List<ClusterMount> members = ClusterMount.of(state, all);
            ArchiveFigures archive = poll.figuresOf(fsid);
            VolumeArchive listed =
                    poll.volumes().getOrDefault(fsid, Fact.unavailable("")).orNull();
            found.add(new Overview.Volume(
                    fsid,
                    local,
                    state,
                    members,
                    Overview.Space.of(figures, "meta", VolumeLayout.LARGE_BLOCK_SIZE),
                    Overview.Space.of(figures, "data", VolumeLayout.SMALL_BLOCK_SIZE),
                    scrubs.stream()
                            .filter(scrub ->
                                    scrub.fsid().equals(fsid) && scrub.last().isKnown())
                            .toList(),
                    archive,
                    listed,
                    listed == null || listed.named() == null ? List.of() : StoreDetails.of(listed, poll.stores()),
                    archive == null ? List.of() : SpaceWaiters.of(archive.disk(), members, cluster),
                    localLocks.getOrDefault(fsid, List.of())));
        });
        List<Problem> problems = new ArrayList<>(fencingElsewhere(mounts, cluster));
        problems.addAll(poll.problems(mounts, scrubs));
        problems.addAll(selection.problems());
        return new Overview(HostName.now(), found, poll, problems);
    }
}
