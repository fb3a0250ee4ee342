package org.scoutfs.server;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.ActivityPart;
import org.scoutfs.format.wire.ActivityQuestion;
import org.scoutfs.format.wire.Command;
import org.scoutfs.net.Request;
import org.scoutfs.net.ServerNetwork;

/**
 * Passes questions of a mount for what another one does, or for its file locks, on to that, and its answers back. Who
 * asks gives up after some seconds, but a question that was passed on stays until it is answered or the mount is
 * fenced: one that hangs gets no more than {@value #UNANSWERED_MAX}. A question for {@link LeaderReport#RID} is
 * answered here.
 */
final class ActivityRelay {
    static final int UNANSWERED_MAX = 16;

    private final ServerNetwork network;
    private final Supplier<LeaderReport> own;

    /** How many questions each mount has not answered; none is 0. */
    private final Map<Long, Integer> unanswered = new ConcurrentHashMap<>();

    /** @param own does not wait */
    ActivityRelay(ServerNetwork network, Supplier<LeaderReport> own) {
        this.network = network;
        this.own = own;
    }

    /**
     * @throws FsException ENOTCONN if there is no such mount, EOPNOTSUPP if it does not know the question, EBUSY if it
     *     has too many
     */
    void relay(Request request) throws FsException {
        long rid = ActivityQuestion.of(request.payload()).rid();
        boolean activity = request.command() == Command.ACTIVITY;
        if (activity && rid == LeaderReport.RID) {
            byte[] report = own.get().toBytes();
            request.reply(new ActivityPart(0, report.length, report).toBytes());
            return;
        }
        if (unanswered.merge(rid, 1, Integer::sum) > UNANSWERED_MAX) {
            answered(rid);
            throw new FsException(Errno.EBUSY, "mount %016x answers no questions for what it does".formatted(rid));
        }
        try {
            network.send(rid, request.command(), request.payload(), response -> {
                answered(rid);
                Errno error = response.error();
                if (error == null) {
                    request.reply(response.payload());
                } else {
                    request.replyError(error);
                }
            });
        } catch (FsException e) {
            answered(rid);
            if (activity || e.errno() != Errno.EOPNOTSUPP) {
                throw e;
            }
            // As an error this would be EINVAL on the wire, as for a mount that hangs.
            request.reply(new ActivityPart(0, 0, new byte[0]).toBytes());
        }
    }

    private void answered(long rid) {
        unanswered.computeIfPresent(rid, (same, count) -> count == 1 ? null : count - 1);
    }
}
