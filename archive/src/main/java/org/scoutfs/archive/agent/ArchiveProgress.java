package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.ByteRate;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.Trend;
import org.scoutfs.archive.store.UnreadMedium;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * Whether an agent archives into a store, and what problems it has. This is read from the store alone, so it is
 * available even while the volume does not answer.
 *
 * @param store the id of the store
 * @param fsid the volume that the store belongs to
 * @param troubles the problems that keep the store's agents from their work
 * @param verification the state of the verification; null if the store was never verified
 * @param pruned how the last prune has ended, and what it has condemned
 * @param hasDrives whether it is a tape store
 * @param space null if the store reports none, as a bucket or tape does
 */
public record ArchiveProgress(
        long store,
        long fsid,
        Agent agent,
        Map<ArchiveTrouble, String> troubles,
        Reports reports,
        @Nullable VerifyState verification,
        PruneState pruned,
        boolean hasDrives,
        ArchiveStore.@Nullable Space space,
        Trend trend) {
    /** Whether an agent archives into the store. */
    public enum Agent {
        /** An agent holds the store's lock. */
        RUNNING,
        /** The last agent was run with {@code --once}, and has ended. */
        DONE,
        /** No agent is running, although one should be. */
        MISSING
    }

    /**
     * What the agents have reported.
     *
     * @param seconds the Unix time of the reading
     * @param current the reports that still count; rates that are older than a minute are 0
     * @param unreadable the mounts of the agents whose recent reports cannot be read
     */
    public record Reports(long seconds, List<AgentStatus> current, List<String> unreadable) {
        static Reports of(List<AgentStatuses.Status> all, long now) {
            List<AgentStatus> current = new ArrayList<>();
            List<String> unreadable = new ArrayList<>();
            for (AgentStatuses.Status status : all) {
                AgentStatus report = status.report();
                if (report != null && report.countsAt(now)) {
                    boolean flows = !report.once() && now - report.seconds() < ByteRate.WINDOW_SECONDS;
                    current.add(flows ? report : report.with(report.seconds(), AgentStatus.Rates.NONE));
                } else if (report == null && now - status.modifiedSeconds() < AgentStatus.FRESH_SECONDS) {
                    unreadable.add(status.agent());
                }
            }
            return new Reports(now, current, unreadable);
        }

        /** Adds up one rate of all agents. */
        public long rate(ToLongFunction<AgentStatus.Rates> which) {
            return current.stream().map(AgentStatus::rates).mapToLong(which).sum();
        }

        public AgentStatus.Cold cold() {
            return current.stream()
                    .filter(report -> report.freshAt(seconds))
                    .map(AgentStatus::cold)
                    .reduce(AgentStatus.Cold.NONE, AgentStatus.Cold::plus);
        }

        /** Returns what the last agent that archived has said of the catalog. */
        public AgentStatus.Catalog catalog() {
            return current.stream()
                    .filter(AgentStatus::archives)
                    .max(Comparator.comparingLong(AgentStatus::seconds))
                    .map(report -> report.duties().catalog())
                    .orElse(AgentStatus.Catalog.NONE);
        }
    }

    /**
     * Opens a store, and returns its progress.
     *
     * @param name a directory, or {@code s3://BUCKET/PREFIX}
     * @throws IOException if there is no store, or it does not answer
     */
    public static ArchiveProgress of(String name) throws IOException {
        try (Host host = Host.system();
                ArchiveStore store = Storages.openControl(name, host)) {
            return of(store, host.clock());
        }
    }

    public static ArchiveProgress of(ArchiveStore store, HostClock clock) throws IOException {
        long now = clock.wallTime().seconds();
        List<AgentStatuses.Status> all = store.statuses().list();
        Reports reports = Reports.of(all, now);
        Agent agent = store.isLocked() ? Agent.RUNNING : lastRanOnce(all) ? Agent.DONE : Agent.MISSING;
        VerifyState verification = VerifyState.read(store.storage());
        PruneState pruned = PruneState.read(store.storage());
        Map<ArchiveTrouble, String> troubles = troubles(store, reports);
        if (verification != null) {
            AgentStatus archiver = agent == Agent.RUNNING ? archiverOf(reports.current, now) : null;
            troubles.put(ArchiveTrouble.UNVERIFIED, whyUnverified(store, verification, archiver, now));
            troubles.put(ArchiveTrouble.UNPRUNED, pruned.overdue(verification.firstSeconds(), now));
            troubles.values().removeIf(String::isEmpty);
        }
        Trend trend = Trend.read(store.storage());
        ArchiveStore.Space space = store.space();
        if (space != null
                && !troubles.containsKey(ArchiveTrouble.STORE)
                && !trend.shortage(space).isEmpty()) {
            troubles.put(ArchiveTrouble.NEARLY_FULL, trend.shortage(space));
        }
        return new ArchiveProgress(
                store.id(),
                store.fsid(),
                agent,
                troubles,
                reports,
                verification,
                pruned,
                store.layout().needsDrives(),
                space,
                trend);
    }

    /** Returns a copy with one more trouble, which replaces any trouble of the same kind. */
    public ArchiveProgress with(ArchiveTrouble trouble, String text) {
        Map<ArchiveTrouble, String> all = new EnumMap<>(ArchiveTrouble.class);
        all.putAll(troubles);
        all.put(trouble, text);
        return new ArchiveProgress(store, fsid, agent, all, reports, verification, pruned, hasDrives, space, trend);
    }

    /** Returns the report of the agent that archives into the store; null if none runs, or it has not reported. */
    public @Nullable AgentStatus archiver() {
        return agent == Agent.RUNNING ? archiverOf(reports.current, reports.seconds) : null;
    }

    /** Returns the latest report of an agent that archives; null if there is no recent one. */
    public static @Nullable AgentStatus archiverOf(List<AgentStatus> reports, long nowSeconds) {
        return reports.stream()
                .filter(report -> report.archives() && report.freshAt(nowSeconds))
                .max(Comparator.comparingLong(AgentStatus::seconds))
                .orElse(null);
    }

    /** Returns why the verification of a store or of its cartridges is overdue; empty if it is not. */
    private static String whyUnverified(
            ArchiveStore store, VerifyState verification, @Nullable AgentStatus archiver, long nowSeconds)
            throws IOException {
        String problem = verification.problem(nowSeconds);
        if (!problem.isEmpty()) {
            return problem;
        }
        // Only without the agent's report are the records of all cartridges read.
        AgentStatus.Drives drives = archiver == null ? null : archiver.duties().drives();
        UnreadMedium oldest = drives == null ? null : drives.unread();
        long maxAge = verification.pace().maxAgeSeconds();
        return oldest == null ? store.layout().unreadMedia(maxAge, nowSeconds) : oldest.problem(maxAge, nowSeconds);
    }

    /**
     * Collects the troubles of a store and its agents. Whether the store is full is checked here too, because an agent
     * that cannot write to the store cannot report that.
     */
    private static Map<ArchiveTrouble, String> troubles(ArchiveStore store, Reports reports) throws IOException {
        Map<ArchiveTrouble, String> found = new EnumMap<>(ArchiveTrouble.class);
        if (store.isFull()) {
            found.put(ArchiveTrouble.STORE, "no space is left in it");
        }
        SortedSet<Long> damaged = store.damage().inos();
        DamageNotes.Note first = damaged.isEmpty() ? null : store.damage().get(damaged.first());
        if (first != null) {
            found.put(ArchiveTrouble.DAMAGED, AgentTroubles.summary(first.text(), damaged.size(), "file"));
        }
        String exposure = store.exposure();
        if (!exposure.isEmpty()) {
            found.put(ArchiveTrouble.EXPOSED, exposure);
        }

        reports.current.forEach(
                report -> report.troubles().forEach(trouble -> found.putIfAbsent(trouble.kind(), trouble.summary())));
        return found;
    }

    /**
     * Returns whether the last agent that archived was run with {@code --once}. An unreadable one may not have been.
     */
    private static boolean lastRanOnce(List<AgentStatuses.Status> all) {
        return all.stream()
                .filter(status -> status.report() == null || status.report().archives())
                .max(Comparator.comparingLong((AgentStatuses.Status status) -> status.report() == null
                                ? status.modifiedSeconds()
                                : status.report().seconds())
                        .thenComparing(status -> status.report() != null))
                .map(AgentStatuses.Status::report)
                .filter(AgentStatus::once)
                .isPresent();
    }
}
