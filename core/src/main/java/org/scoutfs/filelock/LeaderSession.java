package org.scoutfs.filelock;

import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.format.wire.FileLockBatch;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.net.NoticeQueue;

/** This mount's session of file locks with its leader, and how far its locks reach. */
final class LeaderSession {
    private static final System.Logger LOG = System.getLogger(LeaderSession.class.getName());

    private final NoticeQueue.Sender sender;
    private final Scope scope;
    private final Counter sent;
    private long lastSession;
    private long term;
    private boolean capable;
    private boolean local;

    /** Null before the first leader, and under one that does not know file locks. */
    private @Nullable NoticeQueue queue;

    private volatile Reach reach = Reach.UNKNOWN;

    /** Whether the log has to say how far locks reach, and what it has said. */
    private boolean matters;

    private Reach logged = Reach.ALL;
    private boolean audited = true;

    /** @param generation how many daemons have had the mount before */
    LeaderSession(NoticeQueue.Sender sender, long generation, Scope scope, Counter sent) {
        this.sender = sender;
        this.scope = scope;
        this.lastSession = generation << Integer.SIZE;
        this.local = scope == Scope.LOCAL;
        this.matters = scope != Scope.DEFAULT;
        this.sent = sent;
    }

    /** @return whether a new session has to {@link #begin} */
    boolean connected(long newTerm, boolean leaderIsCapable) {
        boolean news = newTerm != term;
        term = newTerm;
        capable = leaderIsCapable;
        return news;
    }

    /** @return whether a new session has to {@link #begin} */
    boolean makeLocal() {
        boolean news = !local && term != 0;
        local = true;
        matters = true;
        return news;
    }

    void begin() {
        queue = capable ? new NoticeQueue(++lastSession, term, sender) : null;
        send(new FileLockNotice(FileLockNotice.Kind.HELLO, 0, local ? 1 : 0));
        if (!capable) {
            reaches(Reach.OLD_LEADER);
        }
    }

    boolean isLocal() {
        return local;
    }

    /** Whether the leader is asked for no lock. */
    boolean decidesAlone() {
        return local || (term != 0 && !capable);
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
            reaches((others & FileLockNotice.OTHER_MOUNTS) != 0 ? Reach.LOCAL : Reach.ALL);
        } else {
            reaches((others & FileLockNotice.OTHER_LOCAL) != 0 ? Reach.SOME : Reach.ALL);
        }
    }

    /** Any thread. */
    Reach reach() {
        return reach;
    }

    /** A program asks for a lock. */
    void matters() {
        matters = true;
        reaches(reach);
    }

    /** The log gives the all-clear only when the {@link LockAudit} has found no conflict. */
    void setAudited(boolean clean) {
        audited = clean;
        reaches(reach);
    }

    private void reaches(Reach now) {
        reach = now;
        if (!matters || now == logged || now == Reach.UNKNOWN || (now == Reach.ALL && !audited)) {
            return;
        }
        logged = now;
        if (now == Reach.LOCAL && scope == Scope.CLUSTER) {
            LOG.log(
                    Level.WARNING,
                    "file locks hold on this host only: its kernel keeps them, although the mount has"
                            + " file_locks=cluster. Unmount and mount again");
        } else if (now != Reach.ALL) {
            LOG.log(scope == Scope.LOCAL ? Level.INFO : Level.WARNING, "{0}", now.warning());
        } else if (!local) {
            LOG.log(Level.INFO, "file locks hold among all mounts of the volume again");
        }
    }
}
