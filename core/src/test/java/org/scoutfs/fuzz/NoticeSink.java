package org.scoutfs.fuzz;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.net.NoticeQueue;

/** The other end of a session of file locks: decodes each batch, and answers it when the input says so. */
public final class NoticeSink implements NoticeQueue.Sender {
    private final boolean ofLeader;
    private final List<Runnable> unanswered = new ArrayList<>();
    private long session;
    private long lastNumber;

    /** @param ofLeader whether the batches come from a leader */
    public NoticeSink(boolean ofLeader) {
        this.ofLeader = ofLeader;
    }

    @Override
    public void send(byte[] payload, Runnable answered) {
        FileLockBatch batch = FileLockBatch.of(payload);
        session = batch.session();
        for (FileLockNotice notice : batch.notices()) {
            if (notice.kind().isFromLeader() != ofLeader) {
                throw new AssertionError(notice + " goes the wrong way");
            }
            switch (notice.kind()) {
                case TEST, TRY, WAIT, PROBE, FINAL_PROBE -> lastNumber = notice.number();
                default -> {}
            }
        }
        unanswered.add(answered);
    }

    /** Also the batches that the answers cause. */
    public void answerAll() {
        while (!unanswered.isEmpty()) {
            unanswered.removeFirst().run();
        }
    }

    /** Of the last batch. */
    public long session() {
        return session;
    }

    /** Of the last request or probe. */
    public long lastNumber() {
        return lastNumber;
    }
}
