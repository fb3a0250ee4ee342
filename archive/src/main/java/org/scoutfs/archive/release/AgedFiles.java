package org.scoutfs.archive.release;

import java.io.IOException;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Releases files by age on a volume without indexes, and avoids opening every file each time. A scan of all files
 * remembers those that become due first, up to a limit. Until the last of them is due, only these files are opened. A
 * file that is used after the scan becomes due one release age later at the earliest, and all files are then scanned
 * again. A scan of billions of files takes days, so it pauses each minute to let the thread release for space. Not
 * thread-safe.
 */
public final class AgedFiles {
    /** The default number of files that a scan remembers. */
    public static final int MAX_REMEMBERED = 100_000;
    /** The maximum time between two scans of all files. There is one each day in any case, because clocks can jump. */
    private static final long ALL_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private static final long TURN_SECONDS = 60;

    private record Due(long nanos, long ino) {
        boolean isBefore(long otherNanos) {
            return nanos - otherNanos < 0;
        }
    }

    /** A scan of all files that is in progress. */
    private final class Scan {
        final PriorityQueue<Due> latestFirst = new PriorityQueue<>((a, b) -> Long.signum(b.nanos() - a.nanos()));
        SeqEntry from = ChangeIndex.START;
        /** The time until which only the files that this scan has remembered can become due for release. */
        long endNanos;

        Scan(long endNanos) {
            this.endNanos = endNanos;
        }

        void note(SeqEntry file, Releaser.Result result) {
            from = ChangeIndex.after(file.seq(), file.ino());
            Due due = due(file.ino(), result);
            if (result.isPostponed() && due.isBefore(endNanos)) {
                latestFirst.add(due);
            }
            if (latestFirst.size() > room) {
                endNanos = latestFirst.remove().nanos();
            }
        }
    }

    private final Releaser releaser;
    private final HostClock clock;
    private final long afterSeconds;
    private final int room;
    private final PriorityQueue<Due> next = new PriorityQueue<>((a, b) -> Long.signum(a.nanos() - b.nanos()));
    private long allNanos;
    private @Nullable Scan scan;

    public AgedFiles(Releaser releaser, HostClock clock, long afterSeconds, int room) {
        this.releaser = releaser;
        this.clock = clock;
        this.afterSeconds = afterSeconds;
        this.room = room;
        this.allNanos = clock.nanoTime();
    }

    /**
     * Releases the files that are due.
     *
     * @return false if a scan of all files has paused; the next call continues it
     * @throws FsException if the volume does not answer
     * @throws IOException if the store does not answer
     */
    public boolean release() throws FsException, IOException {
        if (clock.nanoTime() - allNanos < 0) {
            checkNext();
            return true;
        }
        releaser.loadUses();
        Scan all = scan == null ? new Scan(nanosAfter(afterSeconds)) : scan;
        // After a failure the scan restarts, so that one file that always fails does not keep earlier ones online.
        scan = null;
        long pauseNanos = nanosAfter(TURN_SECONDS);
        boolean complete = releaser.walk().releaseEach(all.from, afterSeconds, (file, result) -> {
            all.note(file, result);
            return clock.nanoTime() - pauseNanos < 0;
        });
        if (complete) {
            next.clear();
            next.addAll(all.latestFirst);
            allNanos = all.endNanos;
        } else {
            scan = all;
        }
        return complete;
    }

    private void checkNext() throws FsException, IOException {
        long now = clock.nanoTime();
        if (!next.isEmpty() && now - next.element().nanos() >= 0) {
            releaser.loadUses();
        }
        for (Due due = next.peek(); due != null && !releaser.isStopped() && now - due.nanos() >= 0; due = next.peek()) {
            Releaser.Result result = releaser.release(due.ino(), afterSeconds);
            next.remove();
            Due again = due(due.ino(), result);
            if (result.isPostponed() && again.isBefore(allNanos)) {
                next.add(again);
            }
        }
    }

    private Due due(long ino, Releaser.Result result) {
        return new Due(nanosAfter(result.keptSeconds()), ino);
    }

    private long nanosAfter(long seconds) {
        return clock.nanoTime() + TimeUnit.SECONDS.toNanos(Math.min(seconds, ALL_SECONDS));
    }
}
