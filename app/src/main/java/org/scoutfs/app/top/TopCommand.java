package org.scoutfs.app.top;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.facts.ArchiveStatus;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.Stores;
import org.scoutfs.app.facts.WatchCommand;
import org.scoutfs.common.mounts.ClusterActivity;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountOwner;
import org.scoutfs.common.mounts.MountReader;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs top}. */
@Command(
        name = "top",
        description = {
            "Show the operations in the mounts of this host, the programs behind them, and what they wait for.",
            "Also show problems and the other mounts of the cluster, and on the leader's host the cluster locks that"
                    + " travel and how many each mount has."
        },
        footer = {
            "",
            "Keys: q ends, s sorts by requests or by time. Without a terminal each look is printed below the last one.",
            "",
            "BUSY: time that a process waited for the file system, in all its threads. COMMIT: how long ago; '>' if"
                    + " none was seen since top runs.",
            "",
            "Examples:",
            "  scoutfs top                      all mounts of this host",
            "  scoutfs top /mnt/archive",
            "  scoutfs top --cluster            all mounts of these volumes, on all hosts",
            "  scoutfs top --once --json | jq '.processes[0]'",
            "  scoutfs top --store /mnt/cold    only this one of the archive stores"
        })
public final class TopCommand extends WatchCommand {
    /** One that hangs is waited for once, see {@link org.scoutfs.common.system.TimedCalls}. */
    private static final long TIMEOUT_MS = 5_000;

    private static final long STORE_REST_MS = 5_000;
    private static final long BUCKET_REST_MS = 30_000;
    private static final long DELAY_MAX = 3600;

    /** Printed where lines are not limited. */
    private static final int ALL_LINES = 10_000;

    @Parameters(index = "0", arity = "0..1", paramLabel = "MOUNTPOINT", description = "Look at this mount only.")
    private @Nullable Path mountPoint;

    @Option(
            names = {"-c", "--cluster"},
            description = "Also look at the mounts of these volumes on other hosts, by asking their leader.")
    private boolean cluster;

    @Option(names = "--once", description = "Print what happens in one interval, and end.")
    private boolean once;

    @Option(
            names = "--json",
            description =
                    "Print one JSON object a line instead, for each mount and interval, with counts and nanoseconds.")
    private boolean json;

    @Option(
            names = {"-d", "--delay"},
            paramLabel = "SECONDS",
            converter = TimeSpan.OrNumber.class,
            defaultValue = "1",
            description = "Look again after this time (default ${DEFAULT-VALUE}).")
    private long delay;

    /** Of the mounts that were asked for: a daemon that hangs does not say where it is mounted. */
    private final Set<String> idents = new HashSet<>();

    private final TopText text = new TopText();
    private TopText.Order order = TopText.Order.REQUESTS;

    @Override
    public Integer call() throws FsException, InterruptedException {
        check(delay >= 1 && delay <= DELAY_MAX, "--delay must be 1 to " + DELAY_MAX + " seconds");
        checkStores();
        List<String> files = new ArrayList<>(Activity.FILES);
        if (cluster) {
            files.add(ClusterActivity.FILE);
        }
        MountReader host = new MountReader(run, files, TIMEOUT_MS);
        List<MountFacts> all = host.read();
        List<MountFacts> before = ClusterActivity.with(chosen(all));
        long time = System.nanoTime();
        if (before.isEmpty()) {
            throw nothing(all);
        }
        try (Terminal terminal = once || json ? null : Terminal.open(out())) {
            watch(host, before, time, terminal);
        }
        return 0;
    }

    private void watch(MountReader host, List<MountFacts> first, long firstTime, @Nullable Terminal terminal)
            throws InterruptedException {
        Stores archives = new Stores(stores, TIMEOUT_MS, STORE_REST_MS, BUCKET_REST_MS);
        List<MountFacts> before = first;
        long time = firstTime;
        boolean goesOn = true;
        while (goesOn && pause(terminal)) {
            List<MountFacts> all = host.read();
            List<MountFacts> here = chosen(all);
            long moment = System.nanoTime();
            List<MountFacts> now = ClusterActivity.with(here);
            List<Period> periods = periods(before, now, moment - time);
            ArchiveStatus poll = archives.read(all);
            List<Problem> problems = poll.problems(here, List.of());
            before = now;
            time = moment;
            if (json) {
                Output rows = Output.json(out());
                periods.forEach(period -> rows.row(
                        new PeriodRow(period, poll.figuresOf(period.mount().fsid()), problems)));
                rows.end();
                goesOn = !out().checkError();
            } else {
                goesOn = show(periods, poll, problems, moment, terminal);
            }
            goesOn &= !once;
        }
    }

    /** @return false if nobody sees it any more */
    private boolean show(
            List<Period> periods,
            ArchiveStatus poll,
            List<Problem> problems,
            long moment,
            @Nullable Terminal terminal) {
        Terminal.Size size = terminal == null ? null : Terminal.size();
        int width = size == null ? Integer.MAX_VALUE : size.columns();
        int height = size == null ? ALL_LINES : size.lines();

        List<String> lines = text.lines(periods, poll, problems, order, moment, width, height, terminal != null);
        if (terminal != null) {
            return terminal.show(lines);
        }
        lines.forEach(out()::println);
        if (!once) {
            out().println();
        }
        return !out().checkError();
    }

    /** Until the next poll is due. @return false: it is to end */
    private boolean pause(@Nullable Terminal terminal) throws InterruptedException {
        if (terminal == null) {
            TimeUnit.SECONDS.sleep(delay);
            return true;
        }
        Integer key = terminal.key(TimeUnit.SECONDS.toNanos(delay));
        if (key == null || key == Terminal.RESIZED) {
            return true;
        }
        if (key == 's') {
            order = order.next();
        }
        return key != 'q' && key != 'Q';
    }

    private static List<Period> periods(List<MountFacts> before, List<MountFacts> now, long nanos) {
        Map<String, MountFacts> known = new HashMap<>();
        before.stream().filter(MountFacts::isUp).forEach(mount -> known.put(mount.ident(), mount));
        return now.stream()
                // one that has just come, or answers again, has done nothing yet
                .map(mount -> new Period(known.getOrDefault(mount.ident(), mount), mount, nanos))
                .toList();
    }

    private List<MountFacts> chosen(List<MountFacts> mounts) {
        if (mountPoint == null) {
            return mounts;
        }
        if (mounts.stream().noneMatch(mount -> idents.contains(mount.ident()))) {
            mounts.stream().filter(isAt(mountPoint)).forEach(mount -> idents.add(mount.ident()));
        }
        return mounts.stream().filter(mount -> idents.contains(mount.ident())).toList();
    }

    /** Without asking the mount, which might not answer. Compared as text where its daemon cannot be seen. */
    private static Predicate<MountFacts> isAt(Path directory) {
        Path real;
        MountTable.Entry entry;
        try {
            real = LocalMounts.real(directory);
            entry = LocalMounts.at(real);
        } catch (IOException e) {
            real = directory.toAbsolutePath().normalize();
            entry = null;
        }
        ProcessHandle daemon = entry == null ? null : MountOwner.of(entry);
        String wanted = NameText.of(real);
        return daemon == null
                ? mount -> mount.mountPoint().equals(wanted)
                : mount -> mount.get("pid").equals(Long.toString(daemon.pid()));
    }

    private FsException nothing(List<MountFacts> all) {
        List<String> there = all.stream()
                .filter(MountFacts::isUp)
                .map(MountFacts::mountPoint)
                .toList();
        return new FsException(
                Errno.ENOENT,
                there.isEmpty()
                        ? "no volume is mounted on this host"
                        : "no volume is mounted on '" + NameText.of(mountPoint == null ? run : mountPoint)
                                + "'; there are " + String.join(", ", there));
    }
}
