package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.Host;
import picocli.CommandLine;

/**
 * One run of a command that makes or cancels requests or pins. It sends the orders, optionally waits for the agent, and
 * prints a summary.
 */
public final class Requests implements UserFiles.Visitor {
    private final BulkOrder order;
    private final long argument;
    private final IndexMark.Kind kind;
    private final UserReport report;
    private @Nullable PendingFiles pending;
    private long done;
    private long changed;
    private long queued;
    private long kept;

    /** Sees to it that an agent serves the requests that a command waits for. */
    @FunctionalInterface
    public interface Server {
        /** Is called again and again while the request for this file makes no progress. */
        void ensure(String path) throws FsException;
    }

    private Requests(BulkOrder order, long argument, UserReport report) {
        this.order = order;
        this.argument = argument;
        this.kind = order == BulkOrder.REQUEST_RELEASE ? IndexMark.Kind.RELEASE : IndexMark.Kind.STAGE;
        this.report = report;
    }

    /**
     * Sends an order for each path, and optionally waits until the agent has carried it out.
     *
     * @return the exit code
     */
    public static int run(
            CommandLine command, UserOptions options, List<String> paths, BulkOrder order, long argument, boolean wait)
            throws FsException, IOException {
        return run(command, options, paths, order, argument, wait ? _ -> {} : null);
    }

    /** @param server null if the command does not wait */
    static int run(
            CommandLine command,
            UserOptions options,
            List<String> paths,
            BulkOrder order,
            long argument,
            @Nullable Server server)
            throws FsException, IOException {
        try (UserReport report = options.report(command, "ended by a signal; what was requested so far stays");
                Host host = Host.system()) {
            Requests requests = new Requests(order, argument, report);
            PendingFiles pending = server != null
                    ? new PendingFiles(requests.kind, report, host.clock(), server, requests::done)
                    : null;
            requests.pending = pending;
            report.startPhase("requested", 0, false);
            boolean isRequest = order == BulkOrder.REQUEST_STAGE || order == BulkOrder.REQUEST_RELEASE;
            options.run(paths, new UserFiles(order, isRequest ? report.wantedFacts() : argument, requests));
            if (pending != null) {
                pending.awaitAll();
            }
            report.endProgress();
            report.decoration(requests.summary() + "\n");
            return report.exitCode();
        }
    }

    @Override
    public void file(String path, FileFacts facts, boolean isChanged) throws FsException {
        FileState file = new FileState(path, facts);
        report.advance(1);
        changed += isChanged ? 1 : 0;
        if (!file.isRequested(kind)) {
            done(file);
        } else if (pending != null) {
            pending.add(path);
        } else {
            queued++;
            report.result(file);
        }
    }

    private void done(FileState file) {
        if (kind == IndexMark.Kind.RELEASE && file.hasOnlineBlocks() && !file.hasOfflineBlocks()) {
            kept++;
        } else {
            done++;
        }
        report.result(file);
    }

    @Override
    public void failed(String path, Errno errno, String why) {
        report.failed(path, errno, why);
    }

    private String summary() {
        String waiting = queued == 0 ? "" : ", " + queued + " requested";
        return switch (order) {
            case REQUEST_STAGE -> Counted.of(done, "file") + " online" + waiting;
            case REQUEST_RELEASE ->
                Counted.of(done, "file") + " released" + waiting
                        + (kept == 0 ? "" : ", " + kept + " left online (within a stub, read again, or cancelled)");
            case PIN ->
                Counted.of(done + queued, "file") + " pinned until " + FileState.time(argument)
                        + (queued == 0 ? "" : ", " + queued + " not online yet");
            case UNPIN -> Counted.of(changed, "file") + " unpinned";
            default -> Counted.of(changed, "request") + " cancelled";
        };
    }
}
