package org.scoutfs.app.status;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.ScrubFacts;
import org.scoutfs.app.facts.ScrubFiles;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.app.facts.StoreTable;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.common.mounts.ClusterActivity;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.system.HostName;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.NameText;

/** Looks at the mounts of this host, their volumes and archives. All threads. */
final class Observer {
    /** A poll takes three times as long at the most, but for the first one ({@link Stores}). */
    static final long TIMEOUT_MS = 2_000;

    /** For questions that go through leaders, which wait two seconds for answers of others. */
    private static final long LEADER_TIMEOUT_MS = 4_000;

    private final Path run;
    private final MountReader host;
    private final Stores stores;
    private final TimedCalls<Optional<VolumeState>> volumes = new TimedCalls<>();

    Observer(Path run, Stores stores) {
        this.run = run;
        this.host = MountReader.withRosters(run, TIMEOUT_MS);
        this.stores = stores;
    }

    /** What this host knows itself: for those who look all the time. It names no program. */
    Overview observe() throws InterruptedException {
        List<MountFacts> mounts = host.read();
        return observe(mounts, stores.read(mounts), List.of(), Map.of());
    }

    /**
     * Also what only the daemons of other hosts know, if something waits or file locks do not hold everywhere.
     *
     * @param path selects the volume that is mounted there; null for all volumes
     */
    Overview observeCluster(@Nullable String path) throws FsException, InterruptedException {
        List<MountFacts> all = host.read();
        Predicate<MountFacts> selected = path == null ? _ -> true : sameVolume(all, path);
        List<MountFacts> mounts = all.stream().filter(selected).toList();
        Stores.Poll archives = stores.read(mounts);
        boolean waits =
                mounts.stream().anyMatch(mount -> mount.figure("fuse_requests_waiting") > 0 && !mount.isUnreadable())
                        || ArchiveFigures.of(archives.stores()).stream()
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
                LocalLockHosts.ask(run, mounts));
    }

    /**
     * Selects the mounts of the volume that contains a path. It compares only names, because a request to the volume
     * could hang. Mounts whose daemons do not answer are always selected, since they cannot say where they are.
     */
    private static Predicate<MountFacts> sameVolume(List<MountFacts> mounts, String path) throws FsException {
        Path wanted = NameText.path(path).toAbsolutePath().normalize();
        Optional<String> fsid = mounts.stream()
                .filter(mount -> mount.isUp() && wanted.startsWith(NameText.path(mount.mountPoint())))
                .max(Comparator.comparingInt(mount -> mount.mountPoint().length()))
                .map(MountFacts::fsid);
        if (fsid.isEmpty() && mounts.stream().allMatch(MountFacts::isUp)) {
            throw new FsException(
                    Errno.EINVAL,
                    "no volume is mounted on '" + path + "'; without -p the command shows all mount points");
        }
        return mount -> !mount.isUp() || fsid.filter(mount.fsid()::equals).isPresent();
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
            List<MountFacts> mounts, Stores.Poll poll, List<MountFacts> cluster, Map<String, List<String>> localLocks)
            throws InterruptedException {
        List<StoreFacts> archives = poll.stores();
        Map<String, List<MountFacts>> byVolume = mounts.stream()
                .filter(MountFacts::isUp)
                .collect(Collectors.groupingBy(MountFacts::fsid, TreeMap::new, Collectors.toList()));
        Map<String, Callable<Optional<VolumeState>>> questions = new LinkedHashMap<>();
        byVolume.forEach((fsid, local) -> questions.put(fsid, () -> state(local)));
        Map<String, Optional<VolumeState>> states = volumes.ask(questions, TIMEOUT_MS);
        long now = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        List<ScrubFacts> scrubs = ScrubFacts.read(ScrubFiles.DIRECTORY, mounts, now);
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
            List<ClusterMount> members =
                    ClusterMount.of(states.getOrDefault(fsid, Optional.empty()).orElse(null), all);
            ArchiveFigures archive = ArchiveFigures.of(archives).stream()
                    .filter(some -> some.fsid().equals(fsid))
                    .findFirst()
                    .orElse(null);
            found.add(new Overview.Volume(
                    local,
                    members,
                    Overview.Space.of(figures, "meta", VolumeLayout.LARGE_BLOCK_SIZE),
                    Overview.Space.of(figures, "data", VolumeLayout.SMALL_BLOCK_SIZE),
                    scrubs.stream()
                            .filter(scrub ->
                                    scrub.fsid().equals(fsid) && scrub.last().isKnown())
                            .toList(),
                    archive,
                    archive == null ? List.of() : SpaceWaiters.of(archive.disk(), members, cluster),
                    localLocks.getOrDefault(fsid, List.of())));
        });
        List<Problem> problems = new ArrayList<>(fencingElsewhere(mounts, cluster));
        problems.addAll(poll.problems(mounts, scrubs, now));
        return new Overview(HostName.now(), now, found, archives, StoreTable.of(poll, now), problems);
    }

    /** Nothing if the metadata device cannot be read. */
    private static Optional<VolumeState> state(List<MountFacts> local) {
        try {
            return Optional.of(VolumeState.of(local));
        } catch (FsException e) {
            return Optional.empty();
        }
    }
}
