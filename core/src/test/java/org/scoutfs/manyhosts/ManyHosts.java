package org.scoutfs.manyhosts;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Prints what clusters of some sizes do and cost, as a Markdown table: {@code bench/many-hosts.sh [MOUNTS...]}. */
final class ManyHosts {
    private static final long SEED = 1;
    private static final List<Integer> SIZES = List.of(1, 3, 10, 100, 250);
    private static final int WARM_UP_MOUNTS = 10;

    /** The work of a smaller cluster is too short to be measured once. */
    private static final int FEW_MOUNTS = 7;

    /** So long that each mount commits by its timer and asks for merge work. */
    private static final int CREATE_SECONDS = 10;

    private static final int REMOVE_SECONDS = 2;
    private static final int IDLE_SECONDS = 20;
    private static final long SYNC_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long SHARE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int TEAM = 5;

    /** Each mount that gets a directory's lock reads a leaf of each other one: more mounts take minutes. */
    private static final int MAX_IN_ONE_DIRECTORY = 100;

    /** In one directory, so long for each mount: two turns each, or more. */
    private static final long TURNS_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final int mounts;
    private final Hosts hosts;

    /** One column of the table, by the names of the rows. */
    private final Map<String, Double> column;

    private ManyHosts(int mounts, Hosts hosts, Map<String, Double> column) {
        this.column = column;
        this.mounts = mounts;
        this.hosts = hosts;
    }

    public static void main(String[] args) throws Exception {
        List<Integer> sizes = args.length == 0
                ? SIZES
                : Arrays.stream(args).map(Integer::valueOf).toList();
        measure(WARM_UP_MOUNTS);
        List<Map<String, Double>> columns = new ArrayList<>();
        for (int mounts : sizes) {
            columns.add(medians(mounts));
        }
        System.out.println("Seed " + SEED + ". S: simulated time. P: processor time.\n");
        System.out.println("| Mounts | "
                + String.join(" | ", sizes.stream().map(String::valueOf).toList()) + " |");
        System.out.println("|---|" + "--:|".repeat(sizes.size()));
        for (String row : columns.getFirst().keySet()) {
            List<String> cells = columns.stream()
                    .map(column -> cell(column.getOrDefault(row, Double.NaN)))
                    .toList();
            System.out.println("| " + row + " | " + String.join(" | ", cells) + " |");
        }
    }

    private static String cell(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        return String.format(Locale.ROOT, value >= 100 ? "%,.0f" : value >= 1 ? "%.1f" : "%.3f", value);
    }

    private static Map<String, Double> medians(int mounts) throws Exception {
        System.err.println("measuring " + mounts + " mounts");
        List<Map<String, Double>> runs = new ArrayList<>();
        do {
            runs.add(measure(mounts));
        } while (runs.size() * mounts < FEW_MOUNTS);
        Map<String, Double> medians = new LinkedHashMap<>(runs.getFirst());
        medians.replaceAll((row, first) ->
                runs.stream().map(run -> run.get(row)).sorted().toList().get(runs.size() / 2));
        return medians;
    }

    /** On two new volumes, so that the log merge has little to do. */
    private static Map<String, Double> measure(int mounts) throws Exception {
        Map<String, Double> column = new LinkedHashMap<>();
        try (Hosts hosts = new Hosts(SEED, mounts)) {
            ManyHosts run = new ManyHosts(mounts, hosts, column);
            run.ownDirectories();
            run.comingAndGoing();
        }
        try (Hosts hosts = new Hosts(SEED, mounts)) {
            ManyHosts run = new ManyHosts(mounts, hosts, column);
            run.fsyncs();
            run.sharedDirectories();
            run.background();
        }
        return column;
    }

    private void ownDirectories() throws Exception {
        long bytesBefore = LeaderMemory.bytes(hosts.leader().get());
        long locksBefore = hosts.locksHeld();
        Figures made = hosts.all(caller -> caller.createInBursts(CREATE_SECONDS));
        changes("Own directories, create", made);
        column.put("Own directories, create: leader, µs for each mount and second (P)", leaderMicros(made));
        long bytes = LeaderMemory.bytes(hosts.leader().get());
        column.put("Own directories, create: leader's heap, KiB for each mount", bytes / 1024.0 / mounts);
        column.put(
                "Own directories, create: leader's heap, bytes for each new lock",
                (double) (bytes - bytesBefore) / (hosts.locksHeld() - locksBefore));
        changes("Own directories, remove", hosts.all(caller -> caller.removeInBursts(REMOVE_SECONDS)));
    }

    private void fsyncs() throws Exception {
        String step = "Own directories, create and fsync";
        long locksBefore = hosts.locksHeld();
        Figures synced = hosts.all(caller -> caller.syncFor(SYNC_NANOS));
        changes(step, synced);
        column.put(step + ": new locks for each change", (double) (hosts.locksHeld() - locksBefore) / synced.changes());
        column.put(step + ": a commit, mean ms (S)", synced.simulatedNanos() / 1e6 * mounts / synced.changes());
        column.put(step + ": a commit, longest ms (S)", longestMillis());
        column.put(step + ": commits for each super block", (double) synced.commits() / synced.superBlocks());
        // The mount that leads commits on its own thread, which is not told apart from the mount's.
        double micros = mounts == 1 ? Double.NaN : synced.leaderNanos() / 1e3 / synced.commits();
        column.put(step + ": leader, µs for each commit (P)", micros);
    }

    private void sharedDirectories() throws Exception {
        shared(TEAM + " mounts in each directory, create", hosts.share(TEAM, SHARE_NANOS));
        if (mounts <= MAX_IN_ONE_DIRECTORY) {
            shared("All in one directory, create", hosts.share(mounts, Math.max(SHARE_NANOS, mounts * TURNS_NANOS)));
        }
    }

    private void shared(String step, Figures figures) {
        changes(step, figures);
        column.put(step + ": longest wait, ms (S)", longestMillis());
        column.put(step + ": leader, µs for each mount and second (P)", leaderMicros(figures));
    }

    private void background() throws Exception {
        Figures idle = hosts.idle(IDLE_SECONDS);
        column.put("Idle: leader, µs for each mount and second (P)", leaderMicros(idle));
        column.put("Idle: messages for each mount and second (S)", messageRate(idle));

        hosts.keepUnlinkedFiles();
        Figures finalized = hosts.finalizeLogTrees();
        column.put("Start of a log merge: all go on after, ms (S)", finalized.simulatedNanos() / 1e6);
        column.put("Start of a log merge: leader, µs for each mount (P)", finalized.leaderNanos() / 1e3 / mounts);
        hosts.awaitMerge();

        Figures scans = hosts.idle(IDLE_SECONDS);
        column.put(
                "Idle, three open files without a name: leader, µs for each mount and second (P)", leaderMicros(scans));
        column.put("Idle, three open files without a name: messages for each mount and second (S)", messageRate(scans));
    }

    private void comingAndGoing() throws Exception {
        Figures mounted = hosts.mountAnother();
        column.put("One more mount: ms (S)", mounted.simulatedNanos() / 1e6);
        column.put("One more mount: ms (P)", mounted.mountsNanos() / 1e6);
        column.put("Leader's death: all go on after, ms (S)", mounts < 3 ? Double.NaN : hosts.killLeader() / 1e6);
    }

    private void changes(String step, Figures figures) {
        column.put(step + ": changes a second (S)", figures.changes() / figures.simulatedSeconds());
        column.put(step + ": changes a second (P)", figures.changes() * 1e9 / figures.mountsNanos());
        column.put(step + ": messages for each change", (double) figures.messages() / figures.changes());
    }

    private double leaderMicros(Figures figures) {
        return figures.leaderNanos() / 1e3 / mounts / figures.simulatedSeconds();
    }

    private double messageRate(Figures figures) {
        return figures.messages() / figures.simulatedSeconds() / mounts;
    }

    private double longestMillis() {
        return hosts.callers().stream().mapToLong(Caller::longestNanos).max().orElseThrow() / 1e6;
    }
}
