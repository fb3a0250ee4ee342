package org.scoutfs.filelock;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.net.NoticeQueue;

/** This mount's session of file locks with its leader, and how far its locks reach. */
final class LeaderSession {
    /** What helps under a leader that does not know file locks. */
    static final String MOVE_THE_LEAD = "let a host with this program lead. If programs on different hosts never lock"
            + " the same files, mount with file_locks=local instead";

    private final NoticeQueue.Sender sender;
    private final Scope scope;
    private final Counter sent;
    private final Consumer<Reach> news;
    private long lastSession;
    private long term;
    private boolean capable;
    private boolean local;

    /** Null before the first leader, and under one that does not know file locks. */
    private @Nullable NoticeQueue queue;

    private volatile Reach reach = Reach.UNKNOWN;

    /**
     * @param generation how many daemons have had the mount before
     * @param news is told how far locks reach, whenever that may have changed
     */
    LeaderSession(NoticeQueue.Sender sender, long generation, Scope scope, Counter sent, Consumer<Reach> news) {
        this.sender = sender;
        this.scope = scope;
        this.lastSession = generation << Integer.SIZE;
        this.local = scope == Scope.LOCAL;
        this.sent = sent;
        this.news = news;
    }

    /** @return whether a new session has to {@link #begin} */
    boolean connected(long newTerm, boolean leaderIsCapable) {
        boolean begins = newTerm != term;
        term = newTerm;
        capable = leaderIsCapable;
        return begins;
    }

    /** @return whether a new session has to {@link #begin} */
    boolean makeLocal() {
        boolean begins = !local && term != 0;
        local = true;
        return begins;
    }

    void begin() {
        queue = capable ? new NoticeQueue(++lastSession, term, sender) : null;
        send(new FileLockNotice(FileLockNotice.Kind.HELLO, 0, local ? 1 : 0));
        if (!capable) {
            // That leader is another mount, so this one is never alone.
            reaches(local ? localAmongOthers() : Reach.OLD_LEADER);
        }
    }

    boolean isLocal() {
        return local;
    }

    /** Whether the leader does not know file locks, so that nobody can say what other mounts hold. */
    boolean hasOldLeader() {
        return term != 0 && !capable;
    }

    boolean isOpen() {
        return queue != null;
    }

    /** As {@link NoticeQueue#isFull}. */
    boolean isBehind(long limit) {
        return queue != null && queue.isFull(limit);
    }

    boolean isCurrent(FileLockBatch batch) {
        return queue != null && queue.matches(batch);
    }

    /** It leaves with {@link #flush}. */
    void send(FileLockNotice notice) {
        if (queue != null) {
            queue.add(notice);
            sent.increment();
        }
    }

    void flush() {
        if (queue != null) {
            queue.flush();
        }
    }

    void census(long others) {
        if (local) {
            reaches((others & FileLockNotice.OTHER_MOUNTS) != 0 ? localAmongOthers() : Reach.ALL);
        } else {
            reaches((others & FileLockNotice.OTHER_LOCAL) != 0 ? Reach.SOME : Reach.ALL);
        }
    }

    /** Any thread. */
    Reach reach() {
        return reach;
    }

    private Reach localAmongOthers() {
        return scope == Scope.LOCAL ? Reach.LOCAL : Reach.KERNEL;
    }

    private void reaches(Reach now) {
        reach = now;
        news.accept(now);
    }
}
