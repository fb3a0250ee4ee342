package org.scoutfs.app.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.QueueLength;
import org.scoutfs.common.mounts.ClusterActivity;
import org.scoutfs.common.system.HostName;
import org.scoutfs.counter.Latencies;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.caller.CallingProcess;
import org.scoutfs.fuse.operation.Callers;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.host.WaitCause;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.ClusterMember;
import org.scoutfs.mount.Mount;
import org.scoutfs.server.LockCounts;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.SimpleCredentials;

/**
 * Files from which {@code scoutfs top} takes what happens at a moment. Their lines are for programs: a word that says
 * what it is, then numbers, then a name that may have blanks. What costs anything is collected only while somebody
 * reads them.
 */
final class ActivityFiles {
    private static final System.Logger LOG = System.getLogger(ActivityFiles.class.getName());
    private static final long MEMBERS_NANOS = 2_000_000_000;
    private static final long OTHERS_NANOS = 500_000_000;

    /** Other mounts have two seconds for their answers. */
    private static final long OTHERS_TIMEOUT_NANOS = 3_500_000_000L;

    private static final long QUEUE_NANOS = 3_000_000_000L;
    private static final long MAX_QUEUE_FILES = 20_000;

    private static final int LOCKS_MAX = 50;
    private static final int WAITS_MAX = 200;

    private final Mount mount;
    private final FuseMount fuse;
    private final Host host;
    private final TimedRead<List<ClusterMember>> cluster;
    private final TimedRead<String> members;
    private final TimedRead<String> others;
    private final TimedRead<String> stageQueue;

    ActivityFiles(Mount mount, FuseMount fuse, Host host) {
        this.mount = mount;
        this.fuse = fuse;
        this.host = host;
        this.cluster = TimedRead.ofDevice(host, mount::clusterMembers);
        this.members = new TimedRead<>(host, TimedRead.DEVICE_TIMEOUT_NANOS, MEMBERS_NANOS, this::membersNow);
        this.others = new TimedRead<>(host, OTHERS_TIMEOUT_NANOS, OTHERS_NANOS, this::othersNow);
        this.stageQueue = new TimedRead<>(host, TimedRead.DEVICE_TIMEOUT_NANOS, QUEUE_NANOS, this::stageQueueNow);
        mount.client().setActivity(this::report);
    }

    Map<String, ControlNode> files() {
        return Map.of(
                "activity",
                ControlNode.file(this::activity),
                "members",
                ControlNode.file(members::get),
                "lock_moves",
                ControlNode.file(this::lockMoves),
                "stage_queue",
                ControlNode.file(stageQueue::get),
                ClusterActivity.FILE,
                ControlNode.file(others::get));
    }

    /**
     * Since somebody began to ask: {@code bounds NANOS...}, {@code operation NAME SUM COUNT...} as in
     * {@code latencies}, but of all requests, {@code process PID UID REQUESTS NANOS NAME}. And now: {@code wait NANOS
     * INO OPERATION CAUSE PID NAME}, and {@code user UID} behind it if that is for the archive: for contents (the cause
     * {@code archive}) or for room ({@code space}).
     */
    private String activity() {
        StringBuilder text = new StringBuilder("bounds " + FigureFiles.numbers(Latencies.boundsNanos()) + "\n");
        Callers callers = fuse.callers();
        callers.ask();
        callers.latencies()
                .forEach((operation, latencies) -> text.append("operation " + operation + " " + latencies.sumNanos()
                        + " " + FigureFiles.numbers(latencies.counts()) + "\n"));
        for (Callers.Figures process : callers.processes()) {
            text.append("process " + process.pid() + " " + Integer.toUnsignedString(process.uid()) + " "
                    + process.requests() + " " + process.nanos() + " " + process.name() + "\n");
        }
        fuse.waits().stream()
                .sorted((a, b) -> Long.compare(b.nanos(), a.nanos()))
                .limit(WAITS_MAX)
                .forEach(wait -> {
                    CallingProcess process = CallingProcess.of(wait.tid());
                    boolean forArchive = wait.cause() == WaitCause.ARCHIVE;
                    WaitingProgram writer = forArchive ? program(wait, ArchiveFiles::waitingForSpace) : null;
                    WaitingProgram program =
                            forArchive && writer == null ? program(wait, ArchiveFiles::waitingPrograms) : writer;
                    boolean forSpace = writer != null || forArchive && program == null && isBatchOfWriter(wait);
                    WaitCause cause = forSpace ? WaitCause.SPACE : wait.cause();
                    text.append("wait " + wait.nanos() + " " + Long.toUnsignedString(wait.ino()) + " "
                            + wait.operation() + " " + (cause == null ? "other" : cause.word()) + " " + process.pid()
                            + " " + process.name() + "\n");
                    if (program != null) {
                        text.append("user " + Integer.toUnsignedString(program.uid()) + "\n");
                    }
                });
        return text.toString();
    }

    /** The request of a batch names its directory, and not the file for which it waits. */
    private boolean isBatchOfWriter(FuseMount.Wait wait) {
        return wait.operation().equals("ioctl") && mount.counters().gauges().getOrDefault("space_waiting", 0L) > 0;
    }

    /** Lists the programs that wait in one way for an inode. */
    @FunctionalInterface
    private interface Waiters {
        List<WaitingProgram> of(ArchiveFiles files, long ino) throws FsException;
    }

    /** Returns null unless the thread of a request is among some waiters. */
    private @Nullable WaitingProgram program(FuseMount.Wait wait, Waiters waiters) {
        try {
            for (WaitingProgram program : waiters.of(mount.vfs().archiveFiles(), wait.ino())) {
                if (program.tid() == wait.tid()) {
                    return program;
                }
            }
        } catch (FsException e) {
            LOG.log(System.Logger.Level.DEBUG, "waiting users are not known: {0}", e.getMessage());
        }
        return null;
    }

    /** Of each user with stage requests {@code UID FILES MORE}. */
    private String stageQueueNow() throws FsException {
        if (mount.formatVersion() < 2) {
            return "";
        }
        QueueLength.Index index = (first, last, limit) ->
                mount.vfs().archiveQueries().xattrIndex(SimpleCredentials.root(), first, last, limit);
        return QueueLength.count(index, MAX_QUEUE_FILES).stream()
                .map(user ->
                        Integer.toUnsignedString(user.uid()) + " " + user.files() + (user.more() ? " 1\n" : " 0\n"))
                .collect(Collectors.joining());
    }

    /** The same and more for other hosts, see {@link ClusterActivity}. */
    private String report() {
        StringBuilder report = new StringBuilder();
        try {
            ClusterActivity.add(report, "mountpoint", HostName.now() + ":" + NameText.of(fuse.mountPoint()));
            ClusterActivity.add(report, "figures", FigureFiles.figures(mount.counters()));
            ClusterActivity.add(report, "activity", activity());
            ClusterActivity.add(report, "lock_moves", lockMoves());
            ClusterActivity.add(report, "members", members.get());
        } catch (FsException e) {
            LOG.log(System.Logger.Level.DEBUG, "members are not known: {0}", e.getMessage());
        }
        return report.toString();
    }

    /** Of each mount {@code RID ROLE ADDRESS COMMIT_SEQ}, and if this one leads {@code HELD WANTED LEAVING}. */
    private String membersNow() throws FsException {
        Map<Long, LockCounts> locks = mount.lockCounts();
        StringBuilder text = new StringBuilder();
        for (ClusterMember member : cluster.get()) {
            text.append("%016x %s %s %d".formatted(member.rid(), member.role(), member.address(), member.commitSeq()));
            LockCounts counts = locks.get(member.rid());
            if (counts != null) {
                text.append(" %d %d %d".formatted(counts.held(), counts.wanted(), counts.leaving()));
            }
            text.append('\n');
        }
        return text.toString();
    }

    private String lockMoves() {
        return mount.lockMoves().stream()
                .limit(LOCKS_MAX)
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    /**
     * What the other mounts of the cluster say that they do, by rid. They are asked all at once, by way of the leader.
     * Whoever does not answer soon is left out, as all are if the leader cannot ask them.
     */
    private String othersNow() throws FsException {
        Map<String, String> answers = new ConcurrentSkipListMap<>();
        List<Thread> asking = new ArrayList<>();
        for (ClusterMember member : cluster.get()) {
            if (member.rid() != mount.rid()) {
                asking.add(host.threads().virtual("activity", () -> ask(member.rid(), answers)));
            }
        }
        asking.forEach(thread -> Uninterruptibly.await(thread::join));
        StringBuilder text = new StringBuilder();
        answers.forEach((rid, report) -> ClusterActivity.add(text, rid, report));
        // Who reads control files leaves out the line end that closes them.
        return text.append('\n').toString();
    }

    private void ask(long rid, Map<String, String> answers) {
        String name = "%016x".formatted(rid);
        try {
            answers.put(name, mount.client().activityOf(rid));
        } catch (FsException e) {
            LOG.log(System.Logger.Level.DEBUG, "mount {0} does not say what it does: {1}", name, e.getMessage());
        }
    }
}
