package org.scoutfs.app.usercommands;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.scoutfs.archive.agent.Explainer;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.OpenFlags;

/** The files whose requests a command waits for. It polls them round-robin, one batch at a time. Not thread-safe. */
final class PendingFiles implements UserFiles.Visitor {
    /** The number of pending files at which the command waits before it makes further requests. */
    private static final int MAX_FILES = 200_000;

    /**
     * The smallest poll. Each file that the last one found done adds four. Polls after long pauses have the full size.
     */
    private static final int MIN_POLLED = 64;

    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The time without progress after which the command asks the agent for the reason. It then asks less and less
     * often.
     */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A running agent usually shows progress within this time. */
    private static final long SERVER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final String NO_AGENT =
            "no archive agent runs on this host; waiting for one on any host. The requests stay if you end this"
                    + " command";

    private final IndexMark.Kind kind;
    private final UserReport report;
    private final HostClock clock;
    private final Requests.Server server;
    private final Consumer<FileState> done;
    private final UserFiles polls;
    private final Deque<String> paths = new ArrayDeque<>();

    /**
     * The files that one poll found neither requested nor in the requested state. They are polled again, because a poll
     * reads a file's blocks before its marks, so the agent may have finished in between.
     */
    private final Set<String> doubtful = new HashSet<>();

    private boolean counting;
    private String lastReason = "";

    PendingFiles(
            IndexMark.Kind kind, UserReport report, HostClock clock, Requests.Server server, Consumer<FileState> done) {
        this.server = server;
        this.kind = kind;
        this.report = report;
        this.clock = clock;
        this.done = done;
        this.polls = new UserFiles(BulkOrder.USER_FACTS, report.wantedFacts(), this);
    }

    void add(String path) throws FsException {
        paths.add(path);
        if (paths.size() >= MAX_FILES) {
            awaitAtMost(MAX_FILES / 2);
        }
    }

    void awaitAll() throws FsException {
        report.startPhase(kind == IndexMark.Kind.STAGE ? "staged" : "released", paths.size(), false);
        counting = true;
        awaitAtMost(0);
    }

    private void awaitAtMost(int files) throws FsException {
        long progressNanos = clock.nanoTime();
        long checkNanos = progressNanos;
        int batch = MIN_POLLED;
        while (paths.size() > files) {
            long startNanos = clock.nanoTime();
            int before = paths.size();
            int polled = Math.min(before, batch);
            for (int i = 0; i < polled; i++) {
                polls.add(paths.remove());
            }
            polls.flush();
            int ended = before - paths.size();
            report.advance(counting ? Math.max(0, ended) : 0);
            long now = clock.nanoTime();
            if (ended > 0) {
                progressNanos = now;
                checkNanos = now;
            } else if (now - checkNanos > Math.max(STALL_NANOS, (now - progressNanos) / 2)) {
                explain(paths.element());
                checkNanos = clock.nanoTime();
            }
            if (now - progressNanos > SERVER_NANOS) {
                server.ensure(paths.element());
            }
            long idleNanos = (now - progressNanos) / 32;
            batch = Math.clamp(
                    MIN_POLLED * (1 + idleNanos / MIN_PAUSE_NANOS) + 4L * ended, MIN_POLLED, UserFiles.BATCH);
            if (ended <= polled / 2) {
                // The pause leaves most of the mount's time to the agent, and lengthens a long wait by at most 3 %.
                pause(Math.max(4 * (now - startNanos), idleNanos));
            }
        }
    }

    private void pause(long nanos) throws FsException {
        try {
            clock.sleep(Math.clamp(nanos, MIN_PAUSE_NANOS, MAX_PAUSE_NANOS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FsException(Errno.EINTR, "interrupted while waiting for the archive agent", e);
        }
    }

    /** Asks the agent what a file is waiting for, and prints the reason if it differs from the last one. */
    private void explain(String path) {
        String reason;
        try (IoctlFile file = IoctlFile.open(path, OpenFlags.O_RDONLY | OpenFlags.O_NONBLOCK)) {
            Explanation next = Explanation.decode(new AgentQuestions(clock).ask(file, Explainer.KIND, new byte[0]));
            // Nothing is printed if the next step has a time, or if the file has been released since the last poll.
            if (next.whenSeconds() != 0 || next.reason().equals(Explanation.OFFLINE)) {
                return;
            }
            reason = next.reason();
        } catch (FsException e) {
            if (e.errno() != Errno.ENXIO) {
                return;
            }
            reason = NO_AGENT;
        }
        if (!reason.equals(lastReason)) {
            report.remark(reason.equals(NO_AGENT) ? reason : "'" + path + "': " + reason);
            lastReason = reason;
        }
    }

    @Override
    public void file(String path, FileFacts facts, boolean changed) {
        FileState file = new FileState(path, facts);
        boolean staging = kind == IndexMark.Kind.STAGE;
        boolean again = doubtful.remove(path);
        FailureMark failure = file.failure();
        if (staging ? !file.hasOfflineBlocks() : !file.hasOnlineBlocks()) {
            done.accept(file);
        } else if (file.isRequested(kind)) {
            paths.add(path);
        } else if (failure != null) {
            report.failed(path, Errno.EIO, failure.text());
        } else if (!again) {
            doubtful.add(path);
            paths.addFirst(path);
        } else if (staging) {
            report.failed(path, Errno.EIO, "not staged: the request was cancelled, or the file was released again");
        } else {
            // The release is done. Usually the blocks that are still online are the file's stub.
            done.accept(file);
        }
    }

    @Override
    public void failed(String path, Errno errno, String why) {
        doubtful.remove(path);
        report.failed(path, errno, why);
    }
}
