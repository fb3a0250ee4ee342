package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.Storages;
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
 * @param troubles the problems that keep the store's agents from their work, as the agents report them
 * @param cold the objects that are being restored from cold storage; null if there are none
 * @param verification the state of the verification; null if the store was never verified
 * @param pruned how the last prune has ended, and what it has condemned
 * @param drives the status of the agent with the drives; empty if none runs, null if the store needs no drives
 * @param space null if the store reports none, as a bucket or tape does
 */
public record ArchiveProgress(
        long store,
        long fsid,
        Agent agent,
        Map<ArchiveTrouble, String> troubles,
        @Nullable Cold cold,
        @Nullable VerifyState verification,
        PruneState pruned,
        @Nullable Map<String, String> drives,
        Rates rates,
        ArchiveStore.@Nullable Space space) {
    /**
     * The age up to which an agent's status counts; a running agent reports at least every four minutes. Without this
     * limit, the problems of a dead agent would show forever. Those of a {@code --once} agent do show until it is run
     * again.
     */
    static final long FRESH_SECONDS = 600;

    /**
     * The cold objects that programs are waiting for. Times are Unix times, or 0 if unknown.
     *
     * @param sinceSeconds when the first object was requested
     * @param aboutSeconds when the last object is expected to be available
     */
    public record Cold(long objects, long sinceSeconds, long aboutSeconds) {
        static @Nullable Cold of(List<Map<String, String>> reported, long nowSeconds) {
            long objects = 0;
            long since = Long.MAX_VALUE;
            long about = 0;
            for (Map<String, String> agent : reported) {
                long count = number(agent, "cold_objects");
                if (count > 0 && nowSeconds - reportTime(agent) < FRESH_SECONDS) {
                    objects += count;
                    since = Math.min(since, number(agent, "cold_since"));
                    about = Math.max(about, number(agent, "cold_until"));
                }
            }
            return objects == 0 ? null : new Cold(objects, since, about);
        }
    }

    /** Returns a copy with one more trouble, which replaces any trouble of the same kind. */
    public ArchiveProgress with(ArchiveTrouble trouble, String text) {
        Map<ArchiveTrouble, String> all = new EnumMap<>(ArchiveTrouble.class);
        all.putAll(troubles);
        all.put(trouble, text);
        return new ArchiveProgress(store, fsid, agent, all, cold, verification, pruned, drives, rates, space);
    }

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
        List<Map<String, String>> reported = reports(store);
        Agent agent = store.isLocked() ? Agent.RUNNING : lastRanOnce(reported) ? Agent.DONE : Agent.MISSING;
        Map<String, String> archiver = reportOfArchiver(agent == Agent.RUNNING ? reported : List.of(), now);
        VerifyState verification = VerifyState.read(store.storage());
        PruneState pruned = PruneState.read(store.storage());
        Map<ArchiveTrouble, String> troubles = troubles(store, reported, now);
        if (verification != null) {
            troubles.put(ArchiveTrouble.UNVERIFIED, whyUnverified(store, verification, archiver, now));
            troubles.put(ArchiveTrouble.UNPRUNED, pruned.overdue(verification.firstSeconds(), now));
            troubles.values().removeIf(String::isEmpty);
        }
        return new ArchiveProgress(
                store.id(),
                store.fsid(),
                agent,
                troubles,
                Cold.of(reported, now),
                verification,
                pruned,
                store.layout().needsDrives() ? archiver : null,
                Rates.of(reported, now),
                store.space());
    }

    /** Returns why the verification of a store or of its cartridges is overdue; empty if it is not. */
    private static String whyUnverified(
            ArchiveStore store, VerifyState verification, Map<String, String> archiver, long nowSeconds)
            throws IOException {
        String problem = verification.problem(nowSeconds);
        if (!problem.isEmpty()) {
            return problem;
        }
        // Only without the agent's report are the records of all cartridges read.
        UnreadMedium oldest = UnreadMedium.of(archiver);
        long maxAge = verification.pace().maxAgeSeconds();
        return oldest == null ? store.layout().unreadMedia(maxAge, nowSeconds) : oldest.problem(maxAge, nowSeconds);
    }

    private static List<Map<String, String>> reports(ArchiveStore store) throws IOException {
        return store.statuses().list().stream()
                .map(AgentStatuses.Status::values)
                .toList();
    }

    /**
     * Returns the status of the agent that archives into a store; empty if there is none. Only the statuses are read,
     * so a killed agent still counts for some minutes.
     */
    public static Map<String, String> reportOfArchiver(ArchiveStore store, long nowSeconds) throws IOException {
        return reportOfArchiver(reports(store), nowSeconds);
    }

    private static Map<String, String> reportOfArchiver(List<Map<String, String>> reported, long nowSeconds) {
        return reported.stream()
                .filter(agent -> "true".equals(agent.get("archives")))
                .max(Comparator.comparingLong(ArchiveProgress::reportTime))
                .filter(agent -> nowSeconds - reportTime(agent) < FRESH_SECONDS)
                .orElse(Map.of());
    }

    /**
     * Collects the troubles of a store and its agents. Whether the store is full is checked here too, because an agent
     * that cannot write to the store cannot report that.
     */
    private static Map<ArchiveTrouble, String> troubles(
            ArchiveStore store, List<Map<String, String>> reported, long nowSeconds) throws IOException {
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
        for (Map<String, String> agent : reported) {
            boolean ends = agent.getOrDefault("once", "").equals("true");
            if (ends || nowSeconds - reportTime(agent) < FRESH_SECONDS) {
                for (ArchiveTrouble trouble : ArchiveTrouble.values()) {
                    String text = agent.get(trouble.line());
                    if (text != null) {
                        found.putIfAbsent(trouble, text);
                    }
                }
            }
        }
        return found;
    }

    /** Returns whether the agent with this status may still be running. */
    static boolean mayRun(Map<String, String> reported, long nowSeconds) {
        return !"true".equals(reported.get("once")) && nowSeconds - reportTime(reported) < FRESH_SECONDS;
    }

    /** Returns the Unix time at which an agent wrote its status; -1 if the status has no time. */
    public static long reportTime(Map<String, String> reported) {
        return number(reported, "time");
    }

    static long number(Map<String, String> reported, String name) {
        String value = reported.getOrDefault(name, "");
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : -1;
    }

    /** Returns whether the last agent that archived was run with {@code --once}. */
    private static boolean lastRanOnce(List<Map<String, String>> reported) {
        long last = -1;
        boolean once = false;
        for (Map<String, String> agent : reported) {
            if (agent.getOrDefault("archives", "").equals("true") && reportTime(agent) > last) {
                last = reportTime(agent);
                once = agent.getOrDefault("once", "").equals("true");
            }
        }
        return once;
    }
}
