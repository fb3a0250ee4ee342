package org.scoutfs.archive.status;

import java.io.IOException;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.report.AgentTroubles;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.storage.StorageOptions;
import org.scoutfs.archive.storage.s3.S3Options;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;

/**
 * Whether an agent archives into a store, and what is in its way. Asked of the store alone, so it can be had while its
 * volume does not answer.
 *
 * @param fsid the volume that it belongs to
 * @param troubles what keeps its agents from their work, in their words
 * @param cold objects that are being restored from cold storage; null if there are none
 * @param verification null if none was ever scheduled
 * @param drives the status of the agent with the drives, or nothing if none runs; null if the store needs no drives
 */
public record ArchiveProgress(
        long fsid,
        Agent agent,
        Map<ArchiveTrouble, String> troubles,
        @Nullable Cold cold,
        @Nullable VerifyState verification,
        @Nullable Map<String, String> drives,
        Rates rates) {
    /**
     * An agent reports at least every four minutes. One that has died would complain for ever; one that was to end may,
     * until it is run again.
     */
    static final long FRESH_SECONDS = 600;

    public ArchiveProgress(long fsid, Agent agent) {
        this(fsid, agent, Map.of());
    }

    public ArchiveProgress(long fsid, Agent agent, Map<ArchiveTrouble, String> troubles) {
        this(fsid, agent, troubles, null);
    }

    public ArchiveProgress(long fsid, Agent agent, Map<ArchiveTrouble, String> troubles, @Nullable Cold cold) {
        this(fsid, agent, troubles, cold, null);
    }

    public ArchiveProgress(
            long fsid,
            Agent agent,
            Map<ArchiveTrouble, String> troubles,
            @Nullable Cold cold,
            @Nullable VerifyState verification) {
        this(fsid, agent, troubles, cold, verification, null, Rates.NONE);
    }

    /**
     * Objects that programs wait for. Times are Unix times, 0 if not known.
     *
     * @param sinceSeconds when the first one was asked for
     * @param aboutSeconds when the last one may be there
     */
    public record Cold(long objects, long sinceSeconds, long aboutSeconds) {
        static @Nullable Cold of(List<Map<String, String>> reported, long nowSeconds) {
            long objects = 0;
            long since = Long.MAX_VALUE;
            long about = 0;
            for (Map<String, String> agent : reported) {
                long count = number(agent, "cold_objects");
                if (count > 0 && nowSeconds - seconds(agent) < FRESH_SECONDS) {
                    objects += count;
                    since = Math.min(since, number(agent, "cold_since"));
                    about = Math.max(about, number(agent, "cold_until"));
                }
            }
            return objects == 0 ? null : new Cold(objects, since, about);
        }
    }

    /** With one more trouble, which goes before one of the same kind. */
    public ArchiveProgress with(ArchiveTrouble trouble, String text) {
        Map<ArchiveTrouble, String> all = new EnumMap<>(ArchiveTrouble.class);
        all.putAll(troubles);
        all.put(trouble, text);
        return new ArchiveProgress(fsid, agent, all, cold, verification, drives, rates);
    }

    /** Who archives and releases. */
    public enum Agent {
        /** Some agent has the store's lock. */
        RUNNING,
        /** The last one was to end by itself, and did. */
        DONE,
        /** None does, and one should. */
        MISSING
    }

    /**
     * Of a store.
     *
     * @param name a directory, or {@code s3://BUCKET/PREFIX}
     * @throws IOException if there is no store, or it does not answer
     */
    public static ArchiveProgress of(String name) throws IOException {
        return of(name, new S3Options());
    }

    /** As the other, with options for remote places. */
    public static ArchiveProgress of(String name, StorageOptions options) throws IOException {
        try (Host host = Host.system();
                ArchiveStore store = Storages.openControl(name, options, host)) {
            return of(store, host.clock());
        }
    }

    public static ArchiveProgress of(ArchiveStore store, HostClock clock) throws IOException {
        List<Map<String, String>> reported = reports(store);
        Agent agent = store.isLocked() ? Agent.RUNNING : endsByItself(reported) ? Agent.DONE : Agent.MISSING;
        VerifyState verification = VerifyState.read(store.storage());
        String unverified = verification == null
                ? ""
                : verification.problem(clock.wallTime().seconds());
        if (unverified.isEmpty() && verification != null) {
            unverified = store.layout()
                    .unreadMedia(verification.maxAgeSeconds(), clock.wallTime().seconds());
        }
        ArchiveProgress progress = new ArchiveProgress(
                store.fsid(),
                agent,
                troubles(store, reported, clock.wallTime().seconds()),
                Cold.of(reported, clock.wallTime().seconds()),
                verification,
                store.layout().needsDrives()
                        ? reportOfArchiver(
                                agent == Agent.RUNNING ? reported : List.of(),
                                clock.wallTime().seconds())
                        : null,
                Rates.of(reported, clock.wallTime().seconds()));
        return unverified.isEmpty() ? progress : progress.with(ArchiveTrouble.UNVERIFIED, unverified);
    }

    private static List<Map<String, String>> reports(ArchiveStore store) throws IOException {
        return store.statuses().list().stream()
                .map(AgentStatuses.Status::values)
                .toList();
    }

    /**
     * Returns the status of the agent that archives into a store; nothing if there is none. It goes by the statuses
     * alone, so that of an agent that was killed counts for some minutes.
     */
    public static Map<String, String> reportOfArchiver(ArchiveStore store, long nowSeconds) throws IOException {
        return reportOfArchiver(reports(store), nowSeconds);
    }

    private static Map<String, String> reportOfArchiver(List<Map<String, String>> reported, long nowSeconds) {
        return reported.stream()
                .filter(agent -> "true".equals(agent.get("archives")))
                .max(Comparator.comparingLong(ArchiveProgress::seconds))
                .filter(agent -> nowSeconds - seconds(agent) < FRESH_SECONDS)
                .orElse(Map.of());
    }

    /** An agent that cannot write into the store cannot tell either: so a full one is seen here as well. */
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
            if (ends || nowSeconds - seconds(agent) < FRESH_SECONDS) {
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

    /** Whether the agent with this status may still run. */
    public static boolean mayRun(Map<String, String> reported, long nowSeconds) {
        return !"true".equals(reported.get("once")) && nowSeconds - seconds(reported) < FRESH_SECONDS;
    }

    /** When an agent has told of itself; -1 if it does not say. */
    public static long seconds(Map<String, String> reported) {
        return number(reported, "time");
    }

    static long number(Map<String, String> reported, String name) {
        String value = reported.getOrDefault(name, "");
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : -1;
    }

    /** Whether the last agent that archived was run with {@code --once}. */
    private static boolean endsByItself(List<Map<String, String>> reported) {
        long last = -1;
        boolean once = false;
        for (Map<String, String> agent : reported) {
            if (agent.getOrDefault("archives", "").equals("true") && seconds(agent) > last) {
                last = seconds(agent);
                once = agent.getOrDefault("once", "").equals("true");
            }
        }
        return once;
    }
}
