package org.scoutfs.app.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.counter.Trouble;

/** Where the numbers of one mount come from. */
final class MountMetrics {
    private static final String REQUESTS = "fuse_op_";
    private static final String WAITS = "fuse_wait_ns_";
    private static final String SLOW = "fuse_slow_";
    private static final String CORRUPTIONS = "corrupt_";
    private static final List<String> ROLES = List.of("follower", "candidate", "leader");

    /** Those that are one line of the file {@code figures}. */
    private static final Map<Metric, String> FIGURES = Map.ofEntries(
            Map.entry(Metric.PROGRAM_ERRORS, "input_output_errors"),
            Map.entry(Metric.FUSE_WAITING, "fuse_requests_waiting"),
            Map.entry(Metric.COMMITS, "trans_commit_written"),
            Map.entry(Metric.COMMIT_FAILURES, "trans_commit_failed"),
            Map.entry(Metric.LOCKS_HELD, "locks_held"),
            Map.entry(Metric.LOCK_REQUESTS, "lock_grant_request"),
            Map.entry(Metric.LOCK_WAITS, "lock_wait"),
            Map.entry(Metric.LOCK_REVOCATIONS, "lock_invalidate_request"),
            Map.entry(Metric.FILE_LOCKS, "file_locks"),
            Map.entry(Metric.FILE_LOCKS_REFUSED, "file_lock_refused"),
            Map.entry(Metric.FILE_LOCK_ENTRIES, "file_lock_leader_entries"),
            Map.entry(Metric.LEADER_REQUESTS, "leader_requests_waiting"),
            Map.entry(Metric.SENT, "net_send_bytes"),
            Map.entry(Metric.RECEIVED, "net_recv_bytes"),
            Map.entry(Metric.ITEMS_DIRTY, "item_cache_dirty_bytes"),
            Map.entry(Metric.OFFLINE_WAITING, "data_waiting"),
            Map.entry(Metric.OFFLINE_WAITS, "data_wait"),
            Map.entry(Metric.SPACE_WAITING, "space_waiting"),
            Map.entry(Metric.SPACE_WAITS, "space_wait"),
            Map.entry(Metric.QUORUM_FAILED, "quorum_failed"),
            Map.entry(Metric.ELECTIONS_WON, "quorum_elected"),
            Map.entry(Metric.FENCE_REQUESTS, "fence_requests_unanswered"),
            Map.entry(Metric.LOG_MERGES_STARTED, "log_merge_start"),
            Map.entry(Metric.LOG_MERGES_COMPLETED, "log_merge_complete"),
            Map.entry(Metric.METADATA_FULL, "metadata_full"));

    private static final Map<String, String> CACHES =
            Map.of("metadata", "meta_cache", "items", "item_cache", "data", "data_cache");

    private static final Map<String, String> DEVICES =
            Map.of("data", "data_device_errors", "metadata", "metadata_device_errors");

    private static final Map<String, String> REFUSED =
            Map.of("connection", "net_refused_host", "election", "quorum_refused_host");

    private final MountFacts mount;
    private final Labels labels;
    private final Samples to;

    private MountMetrics(MountFacts mount, Samples to) {
        this.mount = mount;
        this.labels = Labels.NONE
                .with("fsid", mount.fsid())
                .with("mount", mount.ident())
                .with("mountpoint", mount.mountPoint());
        this.to = to;
    }

    /** Adds what a mount says of itself. */
    static void add(MountFacts of, Samples to) {
        MountMetrics mount = new MountMetrics(of, to);
        mount.addState();
        mount.addTroubles();
        mount.addStalls();
        mount.addQuorum();
        mount.addFigures();
        mount.addLatencies();
    }

    private void addState() {
        to.add(
                Metric.MOUNT,
                labels.with("rid", mount.rid())
                        .with("metadata_device", mount.metaDevice())
                        .with("format_version", mount.get("format_version"))
                        .with("version", mount.get("version")),
                1);
        addFile(Metric.MOUNT_AGE, "mounted_secs");
        addFile(Metric.COMMIT_AGE, "last_commit_secs");
        to.add(Metric.LEADER_CONNECTED, labels, !mount.get("server").isEmpty());
    }

    private void addFile(Metric metric, String file) {
        if (mount.files().has(file)) {
            to.add(metric, labels, mount.get(file));
        }
    }

    /** Also what does not go wrong, so that a graph shows when it began. */
    private void addTroubles() {
        Map<String, String> now = mount.files().lines("troubles");
        for (Trouble trouble : Trouble.values()) {
            to.add(Metric.TROUBLE, labels.with("trouble", trouble.word()), now.containsKey(trouble.word()));
        }
    }

    private void addStalls() {
        for (Stall stall : Stall.of(mount)) {
            Labels with = labels.with("kind", stall.kind().word())
                    .with("operation", stall.operation())
                    .with("cause", stall.cause())
                    .with("host", stall.host());
            to.addSeconds(Metric.STALL, with, stall.nanos());
        }
    }

    /** Lines {@code term 3} and {@code role 2 (leader)}; only members have them. */
    private void addQuorum() {
        String term = mount.quorum("term", 1);
        String now = mount.quorum("role", 2);
        if (term != null && now != null) {
            to.add(Metric.QUORUM_TERM, labels, term);
            for (String role : ROLES) {
                to.add(Metric.QUORUM_ROLE, labels.with("role", role), now.equals("(" + role + ")"));
            }
        }
    }

    private void addFigures() {
        FIGURES.forEach((metric, name) -> addFigure(metric, labels, name));
        CACHES.forEach((cache, name) -> {
            addFigure(Metric.CACHE, labels.with("cache", cache), name + "_bytes");
            addFigure(Metric.CACHE_LIMIT, labels.with("cache", cache), name + "_limit_bytes");
        });
        DEVICES.forEach((device, name) -> addFigure(Metric.DEVICE_ERRORS, labels.with("device", device), name));
        REFUSED.forEach((what, name) -> addFigure(Metric.HOSTS_REFUSED, labels.with("what", what), name));
        new TreeMap<>(mount.figures()).forEach((name, value) -> {
            if (name.startsWith(REQUESTS) && value != 0) {
                to.add(Metric.FUSE_REQUESTS, labels.with("operation", name.substring(REQUESTS.length())), value);
            } else if (name.startsWith(WAITS)) {
                to.addSeconds(Metric.FUSE_WAITS, labels.with("cause", name.substring(WAITS.length())), value);
            } else if (name.startsWith(SLOW)) {
                to.add(Metric.FUSE_SLOW, labels.with("cause", name.substring(SLOW.length())), value);
            } else if (name.startsWith(CORRUPTIONS)) {
                to.add(Metric.CORRUPTIONS, labels.with("kind", name.substring(CORRUPTIONS.length())), value);
            } else if (name.equals("data_full")) {
                to.add(Metric.DATA_FULL, labels, mount.isDataFull());
            }
        });
    }

    private void addFigure(Metric metric, Labels with, String name) {
        to.addKnown(metric, with, mount.figures().get(name), 1);
    }

    private void addLatencies() {
        Map<String, String> lines = new TreeMap<>(mount.files().lines("latencies"));
        String bounds = lines.remove("bounds");
        if (bounds != null) {
            lines.forEach((operation, line) -> {
                long[] sumAndCounts = numbers(line);
                long[] counts = Arrays.copyOfRange(sumAndCounts, 1, sumAndCounts.length);
                Labels with = labels.with("operation", operation);
                to.add(Metric.FUSE_DURATION, with, numbers(bounds), counts, sumAndCounts[0]);
            });
        }
    }

    private static long[] numbers(String line) {
        return Arrays.stream(line.split(" ")).mapToLong(Long::parseLong).toArray();
    }
}
