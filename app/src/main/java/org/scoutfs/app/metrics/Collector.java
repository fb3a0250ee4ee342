package org.scoutfs.app.metrics;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.ArchiveStatus;
import org.scoutfs.app.facts.ScrubFacts;
import org.scoutfs.app.facts.ScrubFiles;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.app.facts.StoreHosts;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.mounts.OpenVolumeAcceptance;
import org.scoutfs.format.VolumeLayout;

/** Looks at all mounts of this host. All threads. */
final class Collector {
    /** Of mounts, then of archives. Prometheus gives up after ten seconds, or when it is to ask again. */
    private static final long TIMEOUT_MS = 2_000;

    /** Where a number of a volume comes from: any of its mounts has it. */
    private record Source(String name, long unit) {}

    private static final Map<Metric, Source> OF_VOLUME = Map.ofEntries(
            Map.entry(Metric.METADATA_SIZE, new Source("total_meta_blocks", VolumeLayout.LARGE_BLOCK_SIZE)),
            Map.entry(Metric.METADATA_FREE, new Source("free_meta_blocks", VolumeLayout.LARGE_BLOCK_SIZE)),
            Map.entry(Metric.METADATA_RESERVE, new Source("reserved_meta_blocks", VolumeLayout.LARGE_BLOCK_SIZE)),
            Map.entry(Metric.DATA_SIZE, new Source("total_data_blocks", VolumeLayout.SMALL_BLOCK_SIZE)),
            Map.entry(Metric.DATA_FREE, new Source("free_data_blocks", VolumeLayout.SMALL_BLOCK_SIZE)),
            Map.entry(Metric.VOLUME_MOUNTS, new Source("mounts", 1)),
            Map.entry(Metric.MERGE_PENDING, new Source("unmerged_trees", 1)),
            Map.entry(Metric.MERGE_PENDING_SINCE, new Source("unmerged_since", 1)),
            Map.entry(Metric.QUORUM_SLOTS, new Source("quorum_slots", 1)),
            Map.entry(Metric.QUORUM_MEMBERS, new Source("quorum_members", 1)));

    private final MountReader host;
    private final Stores stores;

    /** @param run where mounts have their directories */
    Collector(Path run, List<String> stores) {
        this(run, new Stores(stores, TIMEOUT_MS, 0, Stores.SERVICE_REST_MS));
    }

    Collector(Path run, Stores stores) {
        this.host = MountReader.withRosters(run, TIMEOUT_MS);
        this.stores = stores;
    }

    Samples collect() throws InterruptedException {
        Samples samples = new Samples();
        List<MountFacts> mounts = host.read();
        Set<String> volumes = new HashSet<>();
        for (MountFacts mount : mounts) {
            samples.add(Metric.MOUNT_UP, Labels.NONE.with("mount", mount.ident()), mount.isUp());
            samples.add(
                    Metric.MOUNT_GIVEN_UP,
                    Labels.NONE.with("mount", mount.ident()),
                    !mount.whyGivenUp().isEmpty());
            if (mount.isUp()) {
                MountMetrics.add(mount, samples);
            }
            if (!mount.volume().isEmpty() && mount.isUp() && volumes.add(mount.fsid())) {
                Labels labels = Labels.NONE.with("fsid", mount.fsid());
                OF_VOLUME.forEach((metric, source) ->
                        samples.addKnown(metric, labels, mount.volume().get(source.name), source.unit));
                OpenVolumeAcceptance security = OpenVolumeAcceptance.of(mount);
                if (security != OpenVolumeAcceptance.UNKNOWN) {
                    samples.add(Metric.VOLUME_OPEN, labels, security == OpenVolumeAcceptance.OPEN);
                }
            }
        }
        ArchiveStatus poll = stores.read(mounts);
        poll.volumes().forEach((fsid, volume) -> {
            Labels labels = Labels.NONE.with("fsid", fsid);
            samples.add(Metric.STORES_UNKNOWN, labels, poll.unlisted().contains(fsid));
            volume.ifKnown(archive -> {
                samples.add(Metric.STORES_ACTIVE, labels, archive.settings().activeStores());
                samples.add(Metric.STORES_WANTED, labels, archive.wantedStores());
                samples.add(Metric.RULES_WITHOUT_STORE, labels, archive.gaps().size());
                samples.add(Metric.OPEN_DECISIONS, labels, archive.openDecisions());
                samples.add(
                        Metric.KEYS_UNCONFIRMED,
                        labels,
                        archive.withoutKeyCopy().size());
                samples.add(
                        Metric.STORES_LESS_PROTECTED,
                        labels,
                        archive.lessProtected().size());
            });
        });
        poll.stores().forEach(store -> add(store, samples));
        poll.figures().forEach(volume -> add(volume, samples));
        for (ScrubFacts scrub : ScrubFacts.read(ScrubFiles.DIRECTORY, mounts, poll.seconds())) {
            Labels labels = Labels.NONE.with("fsid", scrub.fsid()).with("subject", scrub.subject());
            if (scrub.last().isKnown()) {
                samples.add(Metric.SCRUB_BEGAN, labels, scrub.last().beganSeconds());
                samples.add(
                        Metric.SCRUB_PROBLEMS, labels, scrub.last().problems().size());
            }
            samples.add(Metric.SCRUB_FAILED, labels, !scrub.failure().isEmpty());
        }
        return samples;
    }

    private static void add(ArchiveFigures volume, Samples samples) {
        Labels labels = Labels.NONE.with("fsid", volume.fsid());
        samples.addKnown(Metric.DISK_ONLY, labels, volume.diskOnlyBytes(), 1);
        samples.addKnown(Metric.ARCHIVED, labels, volume.archivedBytes(), 1);
        samples.addKnown(Metric.OFFLINE, labels, volume.offlineBytes(), 1);
        samples.add(Metric.ARCHIVING, labels, volume.archivingRate());
        samples.add(Metric.STAGING, labels, volume.stagingRate());
        samples.addKnown(Metric.BACKLOG_TIME, labels, volume.backlogSeconds(), 1);
        samples.add(Metric.MAKES_ROOM, labels, volume.makesRoom());
        samples.add(Metric.NO_ROOM, labels, !volume.obstacle().isEmpty());
    }

    private static void add(VerifyState verification, Labels labels, Samples samples) {
        VerifyState.Round reading = verification.reading();
        VerifyState.Round complete = verification.complete();
        if (verification.activeSeconds() != 0) {
            samples.add(Metric.ARCHIVE_VERIFY_ACTIVE, labels, verification.activeSeconds());
        }
        samples.add(Metric.ARCHIVE_VERIFY_BYTES, labels, reading == null ? 0 : reading.bytes());
        if (complete != null) {
            samples.add(Metric.ARCHIVE_VERIFY_COMPLETE, labels, complete.beganSeconds());
        }
    }

    private static void add(PruneState pruned, Labels labels, Samples samples) {
        samples.add(Metric.ARCHIVE_PRUNED, labels, pruned.doneSeconds());
        samples.add(Metric.ARCHIVE_CONDEMNED_STATES, labels, pruned.condemned().states());
        samples.add(Metric.ARCHIVE_CONDEMNED_BYTES, labels, pruned.condemned().bytes());
        if (!pruned.condemned().isEmpty()) {
            samples.add(
                    Metric.ARCHIVE_CONDEMNED_UNTIL, labels, pruned.condemned().dueSeconds());
        }
    }

    private static void addTableRow(StoreFacts store, Labels labels, Samples samples) {
        StoreFacts.Owner owner = store.owner();
        if (owner != null) {
            samples.add(
                    Metric.ARCHIVE_STORE,
                    labels.with("name", store.name())
                            .with("state", owner.store().state().word()),
                    1);
        }
        store.space().ifKnown(space -> {
            samples.add(Metric.ARCHIVE_SIZE, labels, space.sizeBytes());
            samples.add(Metric.ARCHIVE_ROOM, labels, space.roomBytes());
        });
        store.holdsBytes().ifKnown(bytes -> samples.add(Metric.ARCHIVE_HOLDS, labels, bytes));
        store.verifiedSeconds().ifKnown(seconds -> samples.add(Metric.ARCHIVE_VERIFIED, labels, seconds));
        store.hosts()
                .flatMap(StoreHosts::reaching)
                .ifKnown(hosts -> samples.add(Metric.ARCHIVE_HOSTS, labels, hosts.size()));
        store.faults()
                .forEach((host, fault) -> samples.add(
                        Metric.ARCHIVE_HOST_FAULT,
                        labels.with("host", host).with("fault", fault.name().toLowerCase(Locale.ROOT)),
                        1));
    }

    static void add(StoreFacts store, Samples samples) {
        Labels labels = Labels.NONE.with("store", store.path());
        ArchiveBacklog backlog = store.backlog().orNull();
        ArchiveProgress progress = store.progress().orNull();
        samples.add(Metric.ARCHIVE_UP, labels, progress != null && backlog != null);
        samples.add(Metric.ARCHIVE_TIMED_OUT, labels, store.hasTimedOut());
        if (progress != null || !(store.hasTimedOut() || store.isOtherCopy())) {
            samples.add(Metric.ARCHIVE_AGENT, labels, !store.isStopped());
        }
        addTableRow(store, labels, samples);
        if (progress != null) {
            for (ArchiveTrouble trouble : ArchiveTrouble.values()) {
                boolean isNow = progress.troubles().containsKey(trouble);
                samples.add(Metric.ARCHIVE_TROUBLE, labels.with("trouble", trouble.word()), isNow);
            }
            TapeProgress tape = TapeProgress.of(progress);
            if (tape != null) {
                TapeMetrics.add(tape, labels, samples);
            }
            add(progress.pruned(), labels, samples);
            if (progress.verification() != null) {
                add(progress.verification(), labels, samples);
            }
        }
        if (backlog != null) {
            Labels both =
                    Labels.NONE.with("fsid", "%016x".formatted(backlog.fsid())).with("store", store.path());
            samples.add(Metric.ARCHIVE_FILES, both, backlog.files());
            samples.add(Metric.ARCHIVE_BYTES, both, backlog.bytes());
            samples.add(Metric.ARCHIVE_LACKS_RELEASED, both, backlog.lacksReleased());
            if (backlog.oldestSeconds() != 0) {
                samples.add(Metric.ARCHIVE_OLDEST, both, backlog.oldestSeconds());
            }
        }
    }
}
