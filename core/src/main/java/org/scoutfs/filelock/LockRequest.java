package org.scoutfs.filelock;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.FileLockNotice;
import org.scoutfs.format.wire.RangeLock;

/** One call of a program that is not decided yet. */
final class LockRequest {
    /** With neither, the lock was taken, or found free. */
    record Outcome(
            @Nullable FileLockEntry obstacle, @Nullable FsException failure) {
        static final Outcome FREE = new Outcome(null, null);
    }

    final long ino;

    /** TEST, TRY or WAIT. */
    final FileLockNotice.Kind kind;

    final RangeLock lock;
    final Locker locker;
    final long sinceNanos;
    final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    /** Under which the leader has it; 0 if it has not. */
    long ticket;

    /** The owner on this mount that it was last found to wait for. */
    long blocker = RangeLock.FOREIGN;

    LockRequest(long ino, FileLockNotice.Kind kind, RangeLock lock, Locker locker, long sinceNanos) {
        this.ino = ino;
        this.kind = kind;
        this.lock = lock;
        this.locker = locker;
        this.sinceNanos = sinceNanos;
    }

    boolean waits() {
        return kind == FileLockNotice.Kind.WAIT;
    }

    @Override
    public String toString() {
        return "a file lock on inode " + Long.toUnsignedString(ino);
    }
}
