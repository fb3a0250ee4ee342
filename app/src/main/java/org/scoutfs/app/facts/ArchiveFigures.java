package org.scoutfs.app.facts;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.ByteRate;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.rules.ContentSums;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.format.SpaceOffer;

/**
 * Where the contents of one volume are, and how they move. The status, its page, top and the metrics all show this.
 *
 * @param stores those of the volume
 */
public record ArchiveFigures(DiskState disk, List<StoreFacts> stores) {

    /** Returns those of each volume that has one of these stores, and has answered. */
    public static List<ArchiveFigures> of(List<StoreFacts> stores) {
        Map<Long, ArchiveFigures> volumes = new TreeMap<>();
        for (StoreFacts store : stores) {
            DiskState disk = store.disk().orNull();
            if (disk != null) {
                volumes.computeIfAbsent(disk.fsid(), _ -> new ArchiveFigures(disk, new ArrayList<>()))
                        .stores
                        .add(store);
            }
        }
        return List.copyOf(volumes.values());
    }

    public String fsid() {
        return HexFormat.of().toHexDigits(disk.fsid());
    }

    /** A store that is only lent to the volume has the reports of other agents. */
    private Stream<ArchiveProgress> progress() {
        return stores.stream()
                .map(store -> store.progress().orNull())
                .filter(progress -> progress != null && progress.fsid() == disk.fsid());
    }

    private Stream<ArchiveBacklog> backlogs() {
        return stores.stream()
                .map(store -> store.backlog().orNull())
                .filter(backlog -> backlog != null && backlog.diskOnly() != null);
    }

    /** Whether more files may lack a copy than were counted, as when an active store has not answered. */
    private boolean mayLackMore() {
        VolumeArchive volume = stores.getFirst().volume().orNull();
        return backlogs().anyMatch(ArchiveBacklog::more)
                || volume != null && backlogs().count() < volume.settings().activeStores();
    }

    /** Returns the bytes on the data device that no store has; null if that is not known. */
    public @Nullable Long diskOnlyBytes() {
        ContentSums sums = disk.sums();
        return backlogs()
                .map(backlog -> Objects.requireNonNull(backlog.diskOnly()))
                .reduce(DiskOnly::union)
                .map(waiting -> Math.min(disk.usedBytes(), waiting.bytes() + (sums == null ? 0 : sums.excludedBytes())))
                .orElse(null);
    }

    /** Returns the bytes on the data device that a store has, too; null if that is not known. */
    public @Nullable Long archivedBytes() {
        Long diskOnly = diskOnlyBytes();
        return diskOnly == null ? null : disk.usedBytes() - diskOnly;
    }

    /** Returns null until they are counted. */
    public @Nullable Long offlineBytes() {
        ContentSums sums = disk.sums();
        return sums == null ? null : sums.offlineBytes();
    }

    /** Returns the highest rate of all stores, since each gets the same files. */
    public long archivingRate() {
        return progress()
                .filter(store -> store.agent() != ArchiveProgress.Agent.MISSING)
                .mapToLong(store -> store.reports().rate(AgentStatus.Rates::archiving))
                .max()
                .orElse(0);
    }

    /** Returns the highest rate of all stores, since each gets the same reports of staging. */
    public long stagingRate() {
        return progress()
                .mapToLong(store -> store.reports().rate(AgentStatus.Rates::staging))
                .max()
                .orElse(0);
    }

    /** Returns how long the slowest store needs for its backlog at its present rate; null if that is not known. */
    public @Nullable Long backlogSeconds() {
        long longest = 0;
        for (StoreFacts store : stores) {
            ArchiveBacklog backlog = store.backlog().orNull();
            ArchiveProgress progress = store.progress().orNull();
            if (progress != null && progress.fsid() != disk.fsid()) {
                // No file waits for a store that is only lent to the volume.
                continue;
            }
            long rate = progress == null ? 0 : progress.reports().rate(AgentStatus.Rates::archiving);
            if (backlog == null || (backlog.bytes() == 0 ? backlog.more() : !isEstimable(backlog, rate))) {
                return null;
            }
            longest = Math.max(longest, Math.ceilDiv(backlog.bytes(), Math.max(1, rate)));
        }
        return longest;
    }

    /**
     * Whether a store has got a tenth of an average file of its backlog in the last minute. A copy counts only when it
     * is complete, so a lower rate says nothing about the copies in flight.
     */
    private static boolean isEstimable(ArchiveBacklog backlog, long rate) {
        return rate > 0 && rate * ByteRate.WINDOW_SECONDS >= backlog.bytes() / Math.max(1, backlog.files()) / 10;
    }

    /** Whether an agent runs that makes room on demand, and has met no obstacle. */
    public boolean makesRoom() {
        SpaceOffer offer = disk.offer();
        return offer != null
                && offer.obstacle().isEmpty()
                && progress().anyMatch(store -> store.agent() == ArchiveProgress.Agent.RUNNING);
    }

    /** Returns why no room can be made for the programs that need it; else nothing. It may name a user's file. */
    public String obstacle() {
        SpaceOffer offer = disk.offer();
        return offer == null || disk.waiting().isEmpty() ? "" : offer.obstacle();
    }

    /** Says where the contents are. */
    public String contentsText() {
        Long diskOnly = diskOnlyBytes();
        Long offline = offlineBytes();
        boolean more = mayLackMore();
        String about = backlogs().anyMatch(ArchiveBacklog::isEstimate) ? "about " : "";
        String onDisk = diskOnly == null
                ? Amounts.bytes(disk.usedBytes()) + " on disk"
                : (more ? "at least " : about) + Amounts.bytes(diskOnly) + " on disk only, "
                        + (more ? "at most " : about) + Amounts.bytes(disk.usedBytes() - diskOnly) + " archived";
        return onDisk
                + (offline == null ? "; what is offline is not counted" : ", " + Amounts.bytes(offline) + " offline");
    }

    /** Says how fast they move, and when the backlog is done. */
    public String flowText() {

        Long seconds = backlogSeconds();
        String flow =
                "archiving " + Amounts.bytes(archivingRate()) + "/s, staging " + Amounts.bytes(stagingRate()) + "/s";
        return seconds == null || seconds == 0
                ? flow
                : flow + "; the backlog takes " + (backlogs().anyMatch(ArchiveBacklog::more) ? "at least " : "about ")
                        + Amounts.longDuration(seconds);
    }

    /** Returns the figures that are known, by the names that programs get. */
    public Map<String, Long> numbers() {
        Map<String, Long> numbers = new LinkedHashMap<>();
        putKnown(numbers, "disk_only_bytes", diskOnlyBytes());
        putKnown(numbers, "archived_bytes", archivedBytes());
        putKnown(numbers, "offline_bytes", offlineBytes());
        numbers.put("archiving_bytes_per_second", archivingRate());
        numbers.put("staging_bytes_per_second", stagingRate());
        putKnown(numbers, "backlog_seconds", backlogSeconds());
        numbers.put("mounts_waiting_for_space", (long) disk.waiting().size());
        return numbers;
    }

    private static void putKnown(Map<String, Long> numbers, String name, @Nullable Long value) {
        if (value != null) {
            numbers.put(name, value);
        }
    }
}
