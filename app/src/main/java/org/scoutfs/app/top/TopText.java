package org.scoutfs.app.top;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.ArchiveStatus;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreTable;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.common.output.Amounts;
import org.scoutfs.common.output.Columns;
import org.scoutfs.common.system.Users;
import org.scoutfs.error.Counted;
import org.scoutfs.host.WaitCause;
import org.scoutfs.libc.ShownText;

/** What people see. Remembers when other mounts have committed. One thread. */
final class TopText {
    private static final Columns OPERATIONS = new Columns(18, -12, -10, -13);
    private static final Columns PROCESSES = new Columns(18, -9, 14, -12, -8);
    private static final Columns WAITS = new Columns(11, -8, 12, -12, -9, 16, 0);
    private static final Columns REQUESTS = new Columns(18, -12, 0);
    private static final Columns LOCKS = new Columns(40, -12, 0);
    private static final Columns MEMBERS = new Columns(18, 8, 22, -9, -8, -7, 0);

    /** Stands for the part of a name that has no room. */
    private static final String CUT = "...";

    private static final int SHORTEST_NAME = 12;

    /** By what operations and processes are ordered. */
    enum Order {
        REQUESTS,
        TIME;

        Order next() {
            return this == REQUESTS ? TIME : REQUESTS;
        }
    }

    private record Commit(long seq, long nanos, boolean seen) {}

    private final Users users = Users.read();
    private final Map<String, Commit> commits = new HashMap<>();

    /** All of it, in at most so many lines. {@code now} is of any clock, {@code bold} for terminals. */
    List<String> lines(
            List<Period> periods,
            ArchiveStatus archives,
            List<Problem> problems,
            Order order,
            long now,
            int width,
            int lines,
            boolean bold) {
        List<String> text = new ArrayList<>();
        periods.stream()
                .sorted(Comparator.comparingLong(Period::requests).reversed())
                .forEach(period -> head(period, width, text));
        int most = Math.max(2, lines / 4);
        if (text.size() > most) {
            int mounts = periods.size() - most / 2;
            text.subList(most / 2 * 2, text.size()).clear();
            text.add("and " + Counted.of(mounts, "more mount") + ": name one to see it alone");
        }
        text.replaceAll(line -> Columns.cut(line, width));
        String volume = volumes(periods).size() > 1 ? "VOLUME" : "";
        Map<String, List<String>> tables = new LinkedHashMap<>();
        tables.put("PROBLEMS", problems(problems, width));
        tables.put(OPERATIONS.row("OPERATION", "PER SECOND", "MEAN", "99 % WITHIN"), operations(periods, order));
        tables.put(PROCESSES.row("PROCESS", "PID", "USER", "PER SECOND", "BUSY"), processes(periods, order));
        tables.put(WAITS.row("WAITS FOR", "SINCE", "OPERATION", "INODE", "PID", "PROCESS", "USER"), waits(periods));
        tables.put(REQUESTS.row("STAGE REQUESTS OF", "FILES", volume), stageQueue(periods));
        tables.put("ARCHIVE", archive(archives.figures()));
        List<StoreTable> storeTables = archives.tables();
        for (StoreTable table : storeTables) {
            List<String> rows = table.lines();
            String heading =
                    rows.getFirst() + (storeTables.size() > 1 ? "  of " + ShownText.of(table.mountPoint()) : "");
            tables.put(heading, new ArrayList<>(rows.subList(1, rows.size())));
        }
        tables.put(LOCKS.row("LOCK THAT TRAVELS", "PER SECOND", "LAST FROM"), moves(periods));
        tables.put(
                MEMBERS.row("MOUNT OF CLUSTER", "ROLE", "ADDRESS", "COMMIT", "LOCKS", "WANTS", volume),
                members(periods, now));
        tables.values().removeIf(List::isEmpty);
        text.addAll(fitted(tables, width, Math.max(0, lines - text.size()), bold));
        return text.subList(0, Math.min(lines, text.size()));
    }

    /**
     * Tables by their headings, below one another in as many lines. Each gets its heading and a row if there is room,
     * the first ones first; then they take turns. A heading says how many rows are left out.
     */
    private static List<String> fitted(Map<String, List<String>> tables, int width, int lines, boolean bold) {
        Map<String, Integer> shown = new LinkedHashMap<>();
        tables.keySet().stream().limit(lines / 2).forEach(heading -> shown.put(heading, 1));
        int left = lines - 2 * shown.size();
        for (boolean more = true; more && left > 0; ) {
            more = false;
            for (Map.Entry<String, Integer> table : shown.entrySet()) {
                if (left > 0
                        && table.getValue()
                                < tables.getOrDefault(table.getKey(), List.of()).size()) {
                    table.setValue(table.getValue() + 1);
                    left--;
                    more = true;
                }
            }
        }
        List<String> text = new ArrayList<>();
        shown.forEach((name, count) -> {
            List<String> rows = tables.getOrDefault(name, List.of());
            String heading = Columns.cut(name + (rows.size() > count ? "  +" + (rows.size() - count) : ""), width);
            text.add(bold ? "\033[1m" + heading + "\033[m" : heading);
            rows.subList(0, count).forEach(row -> text.add(Columns.cut(row, width)));
        });
        return text;
    }

    private static void head(Period period, int width, List<String> text) {
        if (!period.mount().isUp()) {
            text.add(period.mount().ident() + ": the daemon does not answer");
            text.add("");
            return;
        }
        String figures = ": " + rate(period.requests(), period) + " requests/s, "
                + Counted.of(period.mount().figure("fuse_requests_waiting"), "waits", "wait") + ", "
                + rate(period.counted("trans_commit_written"), period) + " commits/s";
        text.add(named(ShownText.of(period.mount().mountPoint()), figures, width));
        StringBuilder waits = new StringBuilder();
        for (WaitCause cause : WaitCause.values()) {
            double share = 100.0 * period.waited(cause) / period.nanos();
            if (share >= 1) {
                waits.append(String.format(Locale.ROOT, " %s %.0f %%", cause.word(), share));
            }
        }
        text.add("  locks: " + period.mount().figure("locks_held") + " held, "
                + rate(period.counted("lock_grant_request"), period) + "/s asked for, "
                + rate(period.counted("lock_invalidate_request"), period) + "/s given up"
                + (waits.isEmpty() ? "" : "; waited:" + waits));
    }

    /** A name and what is said of it. If both take more columns, only the end of the name is shown. */
    static String named(String name, String rest, int width) {
        int room = Math.max(SHORTEST_NAME, width - Columns.width(rest));
        if (Columns.width(name) <= room) {
            return name + rest;
        }
        String end = name;
        while (Columns.width(end) + CUT.length() > room) {
            end = end.substring(Character.charCount(end.codePointAt(0)));
        }
        return CUT + end + rest;
    }

    /** How many a second. */
    private static String rate(long count, Period period) {
        return Amounts.number(1e9 * count / period.nanos());
    }

    private static List<String> problems(List<Problem> problems, int width) {
        List<String> rows = new ArrayList<>();
        for (Problem problem : problems) {
            String mark = problem.urgent() ? "! " : "- ";
            String what = ": " + ShownText.of(problem.what());
            rows.add(mark + named(ShownText.of(problem.where()), what, width - mark.length()));
            rows.add("    " + problem.advice());
        }
        return rows;
    }

    /** Operations of one kind in all mounts that are shown, or those of all processes of one name and user. */
    private static final class Total {
        final Set<Integer> pids = new HashSet<>();
        double perSecond;
        double busy;
        long count;
        long nanos;
        long within;

        void add(long moreCount, long moreNanos, Period period) {
            perSecond += 1e9 * moreCount / period.nanos();
            busy += (double) moreNanos / period.nanos();
            count += moreCount;
            nanos += moreNanos;
        }

        double by(Order order) {
            return order == Order.TIME ? busy : perSecond;
        }
    }

    /** The largest first. */
    private static <T> List<Map.Entry<T, Total>> sorted(Map<T, Total> totals, Order order) {
        return totals.entrySet().stream()
                .sorted(Comparator.comparingDouble(
                                (Map.Entry<T, Total> entry) -> entry.getValue().by(order))
                        .reversed())
                .toList();
    }

    private static List<String> operations(List<Period> periods, Order order) {
        Map<String, Total> kinds = new HashMap<>();
        for (Period period : periods) {
            for (Period.Operations found : period.operations()) {
                Total kind = kinds.computeIfAbsent(found.name(), made -> new Total());
                kind.add(found.count(), found.nanos(), period);
                kind.within = Math.max(kind.within, found.within());
            }
        }
        List<String> rows = new ArrayList<>();
        for (Map.Entry<String, Total> entry : sorted(kinds, order)) {
            Total kind = entry.getValue();
            rows.add(OPERATIONS.row(
                    entry.getKey(),
                    Amounts.number(kind.perSecond),
                    Amounts.duration(kind.nanos / kind.count),
                    kind.within == Long.MAX_VALUE ? "more" : Amounts.duration(kind.within)));
        }
        return rows;
    }

    /** Those of one name and user are one: scripts start the same program again and again. */
    private List<String> processes(List<Period> periods, Order order) {
        Map<Activity.Caller, Total> programs = new HashMap<>();
        for (Period period : periods) {
            for (Period.CallerUse found : period.processes()) {
                Activity.Caller caller = found.caller();
                Total program = programs.computeIfAbsent(
                        new Activity.Caller(0, caller.uid(), caller.name()), made -> new Total());
                program.add(found.requests(), found.nanos(), period);
                program.pids.add(caller.pid());
            }
        }
        List<String> rows = new ArrayList<>();
        for (Map.Entry<Activity.Caller, Total> entry : sorted(programs, order)) {
            Total program = entry.getValue();
            int pid = program.pids.iterator().next();
            rows.add(PROCESSES.row(
                    entry.getKey().name(),
                    program.pids.size() > 1 ? program.pids.size() + " x" : pid == 0 ? "-" : pid,
                    users.name(entry.getKey().uid()),
                    Amounts.number(program.perSecond),
                    Math.round(100 * program.busy) + " %"));
        }
        return rows;
    }

    private List<String> waits(List<Period> periods) {
        return periods.stream()
                .flatMap(period -> period.end().waits.stream())
                .sorted(Comparator.comparingLong(Activity.Waiting::nanos).reversed())
                .map(wait -> WAITS.row(
                        wait.cause(),
                        Amounts.duration(wait.nanos()),
                        wait.operation(),
                        wait.ino(),
                        wait.pid(),
                        wait.name(),
                        wait.uid() == null ? "" : users.name(wait.uid())))
                .toList();
    }

    /** All mounts of a volume report the same queue. */
    private List<String> stageQueue(List<Period> periods) {
        Map<String, String> volumes = volumes(periods);
        Map<String, String> rows = new LinkedHashMap<>();
        for (Period period : periods) {
            for (QueueLength user : period.end().stageQueue) {
                String fsid = period.mount().fsid();
                rows.putIfAbsent(
                        fsid + " " + user.uid(),
                        REQUESTS.row(
                                users.name(user.uid()),
                                (user.more() ? "> " : "") + user.files(),
                                volumes.size() > 1 ? volumes.getOrDefault(fsid, "") : ""));
            }
        }
        return List.copyOf(rows.values());
    }

    private static List<String> archive(List<ArchiveFigures> volumes) {
        List<String> rows = new ArrayList<>();

        for (ArchiveFigures volume : volumes) {
            String name = volumes.size() > 1 ? "volume " + volume.fsid() + ": " : "";
            rows.add(name + volume.contentsText());
            rows.add(name + volume.flowText());
            if (!volume.disk().waiting().isEmpty()) {
                rows.add(name + "programs wait for space on "
                        + Counted.of(volume.disk().waiting().size(), "mount"));
            }
        }
        return rows;
    }

    private static List<String> moves(List<Period> periods) {
        return periods.stream()
                .flatMap(period -> period.moves().stream()
                        .map(move -> LOCKS.row(move.name(), rate(move.count(), period), move.from())))
                .toList();
    }

    private List<String> members(List<Period> periods, long now) {
        Map<String, String> volumes = volumes(periods);
        Map<String, String> rows = new LinkedHashMap<>();
        for (Period period : periods) {
            String volume =
                    volumes.size() > 1 ? volumes.getOrDefault(period.mount().fsid(), "") : "";
            for (Activity.Member member : period.end().members) {
                long[] locks = member.locks();
                // of several mounts on this host the leader knows more
                if (locks.length > 0 || !rows.containsKey(member.rid())) {
                    rows.put(
                            member.rid(),
                            MEMBERS.row(
                                    member.rid(),
                                    member.role(),
                                    member.address(),
                                    committed(member, periods, now),
                                    locks.length < 3 ? "-" : locks[0],
                                    locks.length < 3 ? "-" : locks[1],
                                    volume));
                }
            }
        }
        return List.copyOf(rows.values());
    }

    /** By id, each with one of its directories. */
    private static Map<String, String> volumes(List<Period> periods) {
        Map<String, String> volumes = new HashMap<>();
        periods.stream()
                .map(Period::mount)
                .filter(mount -> mount.isUp())
                .forEach(mount -> volumes.putIfAbsent(mount.fsid(), ShownText.of(mount.mountPoint())));
        return volumes;
    }

    /** How long ago: mounts of this host say it; of others one sees it when it happens. */
    private String committed(Activity.Member member, List<Period> periods, long now) {
        for (Period period : periods) {
            String seconds = period.mount().get("last_commit_secs");
            if (period.mount().rid().equals(member.rid()) && !seconds.isEmpty()) {
                return Amounts.duration(Math.round(Double.parseDouble(seconds) * 1e9));
            }
        }
        Commit known = commits.get(member.rid());
        if (known == null || known.seq != member.commitSeq()) {
            known = new Commit(member.commitSeq(), now, known != null);
            commits.put(member.rid(), known);
        }
        long age = now - known.nanos;
        return known.seen ? Amounts.duration(age) : age < 1_000_000_000 ? "-" : "> " + Amounts.duration(age);
    }
}
